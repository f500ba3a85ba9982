// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class AvroFormatTest {
    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static ParsedSchema parse(String text, Reference... references) {
        return new AvroFormat().parse(json(text), List.of(references));
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    @Test
    void keepsDocsDefaultsAndProperties() {
        String text = "{'type':'record','name':'R','namespace':'a-b','doc':'d','fields':[{'name':'f','type':"
                + "{'type':'long','connect.name':'T'},'doc':'e','default':1,'x':[1]}],'connect.version':2}";
        assertThat(parse(text.replace(",", " ,\n")).text()).isEqualTo(json(text));
        assertThat(parse(text.replace("'doc':'d'", "'doc':'D'")).identity())
                .isNotEqualTo(parse(text).identity());
    }

    @Test
    void spellingsOfOneSchemaHaveOneIdentity() {
        assertThat(parse("{'type':'string'}").text()).isEqualTo("\"string\"");
        assertThat(parse("{'fields':[],'name':'a.R','type':'record'}").identity())
                .isEqualTo(parse("{'type':'record','name':'R','namespace':'a','fields':[]}")
                        .identity());
    }

    @Test
    void normalizationSortsPropertiesButNotFields() {
        String fields = "{'name':'z','type':{'type':'int',%s}},{'name':'a','type':'int'}";
        ParsedSchema sorted = parse(record("R", fields.formatted("'p':1,'q':{'r':1,'s':2}")));
        ParsedSchema unsorted = parse(record("R", fields.formatted("'q':{'s':2,'r':1},'p':1")));
        assertThat(unsorted.identity()).isNotEqualTo(sorted.identity());
        assertThat(unsorted.normalized().text()).isEqualTo(sorted.text());
    }

    @Test
    void referencedTypesStayNamesAndAreCompared() {
        Reference base = new Reference("n.B", json(record("n.B", "{'name':'v','type':'int'}")));
        Reference left = new Reference("n.L", json(record("n.L", "{'name':'b','type':'B'}")));
        String text = record("Top", "{'name':'l','type':'n.L'},{'name':'b','type':'n.B'}");
        ParsedSchema schema = parse(text, base, left, base);
        assertThat(schema.text())
                .isEqualTo(json(text))
                .isEqualTo(schema.normalized().text());
        assertThat(parse(schema.text("resolved")).problemsReading(schema)).isEmpty();
        assertThat(parse("['n.L','n.B']", base, left).text()).isEqualTo(json("['n.L','n.B']"));
        assertThat(parse("'n.B'", base).text()).isEqualTo(json("'n.B'"));

        Reference changed = new Reference("n.B", base.text().replace("int", "string"));
        assertThat(parse(text, changed, left).problemsReading(schema))
                .singleElement()
                .asString()
                .startsWith("TYPE_MISMATCH at field 'b.v'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | empty
            { | not valid JSON at line 1, column 2
            'int' 'int' | not valid JSON
            'Missing' | Missing
            ['int','int'] | Duplicate
            {'type':'record','name':'R','fields':[{'name':'f','type':'array','items':'int'}]} | array
            {'type':'record','name':'R','fields':[{'name':'a-b','type':'int'}]} | field name 'a-b' is invalid
            {'type':'enum','name':'E','symbols':['1']} | enum symbol '1' is invalid
            """)
    void rejectsInvalidSchemas(String text, String reason) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'name':'f','type':'long'} | {'name':'f','type':'int'} |
            {'name':'f','type':'int'} | {'name':'f','type':'long'} | TYPE_MISMATCH at field 'f'
            {'name':'f','type':'int','default':1} | `` |
            {'name':'f','type':'int'} | `` | READER_FIELD_MISSING_DEFAULT_VALUE at field 'f'
            {'name':'f','type':'int','default':null} | `` | default is not a valid int
            {'name':'f','type':'int','default':null} | {'name':'f','type':'int'} |
            {'name':'f','type':'R','default':{}} | `` | default is not a valid R
            {'name':'g','type':'int','aliases':['f']} | {'name':'f','type':'int'} |
            {'name':'g','type':'int','aliases':['f']} | {'name':'f','type':'int'},{'name':'g','type':'int'} | AMBIGUOUS_ALIAS at field 'g'
            {'name':'f','type':['null','R','double']} | {'name':'f','type':['R','int']} |
            {'name':'f','type':['null','int']} | {'name':'f','type':['null','string']} | MISSING_UNION_BRANCH at field 'f'
            {'name':'f','type':{'type':'map','values':'int'}} | {'name':'f','type':{'type':'map','values':'null'}} | field 'f{}'
            {'name':'f','type':{'type':'enum','name':'E','symbols':['A']}} | {'name':'f','type':{'type':'enum','name':'E','symbols':['A','B']}} | symbols [B]
            {'name':'f','type':{'type':'fixed','name':'F','size':1}} | {'name':'f','type':{'type':'fixed','name':'F','size':2}} | FIXED_SIZE_MISMATCH
            {'name':'f','type':{'type':'fixed','name':'F','size':1}} | {'name':'f','type':{'type':'fixed','name':'G','size':1}} | NAME_MISMATCH
            """)
    void reportsTheFieldAndTheRule(String reader, String writer, String problem) {
        List<String> problems = parse(record("R", reader)).problemsReading(parse(record("R", writer)));
        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).singleElement().asString().contains(problem);
        }
    }

    @Test
    void fieldAliasesNeedTheFullNameOfTheRecord() {
        ParsedSchema writer = parse(record("old.R", "{'name':'f','type':'int'}"));
        String reader = record("moved.R", "{'name':'g','type':'int','aliases':['f']}");
        assertThat(parse(reader).problemsReading(writer))
                .singleElement()
                .asString()
                .startsWith("ALIAS_NOT_APPLIED at field 'g'");
        assertThat(parse(reader.replace("'fields'", "'aliases':['old.R'],'fields'"))
                        .problemsReading(writer))
                .isEmpty();
    }

    @Test
    void reportsAProblemOnceThatExponentiallyManyPathsReach() {
        String text = record("T0", "{'name':'leaf','type':'int'}");
        for (int i = 1; i <= 100; i++) {
            text = record("T" + i, "{'name':'a','type':" + text + "},{'name':'b','type':'T" + (i - 1) + "'}");
        }
        assertThat(parse(text).problemsReading(parse(text.replace("'int'", "'string'"))))
                .hasSize(1);
    }

    @Test
    void limitsDefaultsThatExpandExponentially() {
        String text = record("T0", "");
        for (int i = 1; i <= 60; i++) {
            text = record(
                    "T" + i,
                    "{'name':'a','default':{},'type':" + text + "},{'name':'b','default':{},'type':'T" + (i - 1)
                            + "'}");
        }
        ParsedSchema reader = parse(text);
        assertThatThrownBy(() -> reader.problemsReading(parse(record("T60", ""))))
                .hasMessageContaining("too complex");
    }

    @Test
    void comparesWideUnionsAndLongChains() {
        String chain = IntStream.range(1, 5_000)
                .mapToObj(i -> record("T" + i, "{'name':'f','type':'T" + (i - 1) + "'}"))
                .collect(Collectors.joining(",", "[" + record("T0", "{'name':'f','type':'int'}") + ",", "]"));
        assertThat(parse(chain.replace("'int'", "'long'")).problemsReading(parse(chain)))
                .isEmpty();
    }

    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void comparesLargeEnums() {
        String text = "{'type':'enum','name':'E','symbols':[" + names(120_000) + "]}";

        assertThat(parse(text).problemsReading(parse(text.replace("'a7'", "'b'"))))
                .singleElement()
                .asString()
                .contains("MISSING_ENUM_SYMBOLS", "[b]");
    }

    @Test
    void limitsTheCopiesOfANamespace() {
        String text =
                "{'type':'fixed','size':1,'name':'" + "n".repeat(1_000) + ".F','aliases':[" + names(10_000) + "]}";
        Reference other = new Reference("G", json(text.replace(".F", ".G")));

        assertThat(parse(text).text()).contains("a9999");
        assertThatThrownBy(() -> parse(text, other)).hasMessageContaining("shorten the namespace");
    }

    @Test
    void aLargeSchemaCanBeRecursive() {
        assertThat(parse(recursiveChain(1_500)).text()).contains("T1499");
        assertThatThrownBy(() -> parse(recursiveChain(5_000))).hasMessageContaining("too many types");
    }

    private static String recursiveChain(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> record("T" + i, "{'name':'f','type':['null','T" + i / 2 + "']}"))
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static String names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "'a" + i + "'").collect(Collectors.joining(","));
    }

    @Test
    void limitsDepthAndNames() {
        assertThatThrownBy(() -> parse("{'type':'array','items':".repeat(600) + "'int'" + "}".repeat(600)))
                .hasMessageContaining("too large");
        assertThatThrownBy(() -> parse(record("n".repeat(2_000) + ".R", ""))).hasMessageContaining("1024 characters");
    }
}
