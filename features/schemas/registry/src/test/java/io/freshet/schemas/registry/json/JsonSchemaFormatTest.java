// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.format.ParsedSchema;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class JsonSchemaFormatTest {
    private static String json(String text) {
        return text.replace('\'', '"')
                .replace("CLOSED", "\"additionalProperties\":false")
                .replace("INT", "{\"type\":\"integer\"}")
                .replace("STR", "{\"type\":\"string\"}")
                .replace("V4", "\"$schema\":\"http://json-schema.org/draft-04/schema#\"")
                .replace("V2020", "\"$schema\":\"https://json-schema.org/draft/2020-12/schema\"");
    }

    private static ParsedSchema parse(String text, Reference... references) {
        return new JsonSchemaFormat().parse(json(text), List.of(references));
    }

    private static String list(int size, IntFunction<String> element) {
        return IntStream.range(0, size).mapToObj(element).collect(Collectors.joining(","));
    }

    @Test
    void identityIgnoresWhiteSpaceAndNormalizationSortsKeys() {
        ParsedSchema schema = parse("{ 'type' : 'number',\n 'default': 100.0, 'enum': [2, 1] }");
        assertThat(schema.text())
                .isEqualTo(schema.identity())
                .isEqualTo(json("{'type':'number','default':100.0,'enum':[2,1]}"));
        assertThat(schema.normalized().text()).isEqualTo(json("{'default':100.0,'enum':[2,1],'type':'number'}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `` | # must be a schema
            [] | # must be a schema
            {} {} | not valid JSON
            {'type':'record'} | #/type must be
            {'properties':{'a':{'required':true}}} | #/properties/a/required must be a list
            {'definitions':{'unused':{'minLength':-1}}} | #/definitions/unused/minLength must be
            {V2020,'items':[{}]} | use prefixItems
            {'multipleOf':0} | a positive number
            {'maximum':1e999999999} | exponent exceeds
            {'$ref':'#/definitions/missing'} | does not exist
            {'$ref':'unregistered.json'} | not in the schema registry
            {'anyOf':[{'$ref':'#'}]} | part of a cycle
            """)
    void rejectsInvalidSchemas(String text, String reason) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining(reason);
    }

    /** The first schema can read the second. The reverse has the given problem, or none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'number'} | INT | TYPE_NARROWED at #
            {'type':['string','null']} | STR | TYPE_NARROWED
            {'type':'string','title':'a','connect.index':1} | {'type':'string','default':'b'} |
            {'maxLength':5} | {'maxLength':4} | 'maxLength' of '4'
            {'multipleOf':0.5} | {'multipleOf':1.5} | 'multipleOf'
            {V4,'minimum':1,'exclusiveMinimum':true} | {'exclusiveMinimum':1.0} |
            {'type':'integer','minimum':2} | {'type':'integer','exclusiveMinimum':1} |
            {'enum':['a','b']} | {'const':'a'} | may write '"b"'
            {'type':'string','pattern':'^a','maxLength':2} | {'enum':['a','ab']} | ENUM_NARROWED
            {'enum':[true,false]} | {'type':'boolean'} |
            STR | {'type':'string','pattern':'a'} | reader's 'pattern'
            STR | {'type':'string','format':'date'} | reader's 'format'
            {'properties':{'a':INT}} | {'properties':{'a':INT,'b':STR}} | PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL at #/properties/b
            {'properties':{'a':true}} | {} |
            {'properties':{'a':INT,'b':STR},CLOSED} | {'properties':{'a':INT},CLOSED} | PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL at #/properties/b
            {'properties':{'a':INT}} | {'properties':{'a':INT},CLOSED} | ADDITIONAL_PROPERTIES_REMOVED
            {'properties':{'a':STR},'additionalProperties':STR} | {'additionalProperties':STR} |
            {'properties':{'s_a':STR},'patternProperties':{'^s_':STR}} | {'patternProperties':{'^s_':STR}} |
            {'patternProperties':{'^s_':STR,'^i_':INT},CLOSED} | {'patternProperties':{'^s_':STR},CLOSED} | ADDITIONAL_PROPERTIES_REMOVED
            {'properties':{'a':{'default':1}}} | {'properties':{'a':{'default':1}},'required':['a']} | REQUIRED_PROPERTY_ADDED
            {'dependentRequired':{'a':['b']}} | {'dependencies':{'a':['b','c']}} | requires the property 'c'
            {V2020,'properties':{'a':INT},'unevaluatedProperties':false} | {CLOSED} | PROPERTY_REMOVED
            {'allOf':[{'properties':{'a':INT}}]} | {'allOf':[{'properties':{'a':INT}}],'unevaluatedProperties':false} | reader's 'unevaluatedProperties'
            {'items':[INT]} | {V2020,'prefixItems':[INT,STR]} | ITEM_ADDED_TO_OPEN_CONTENT_MODEL
            {'items':[INT,STR],'additionalItems':false} | {'items':[INT],'additionalItems':false} | #/additionalItems
            {'items':INT} | {'items':INT,'uniqueItems':true} | 'uniqueItems'
            {'contains':{'type':'number'}} | {'contains':INT} | reader's 'contains'
            {'oneOf':[{'type':'null'},STR]} | STR | TYPE_CHANGED
            {'oneOf':[INT,{'type':'null'},STR]} | {'oneOf':[STR,INT]} | UNION_NARROWED
            {'anyOf':[INT,STR]} | {'type':['string','integer']} |
            {'anyOf':[{'type':'number'},INT]} | {'oneOf':[{'type':'number'},INT]} | ONE_OF_OVERLAPS
            {'allOf':[STR]} | {'allOf':[STR,{'minLength':1}]} | 'minLength'
            {'not':INT} | {'not':{'type':'number'}} | reader's 'not'
            {'if':STR,'then':{'maxLength':2}} | {'if':STR,'then':{'maxLength':1}} | reader's 'then'
            {'properties':{'next':{'$ref':'#'},'a':INT},CLOSED} | {'properties':{'next':{'$ref':'#'}},CLOSED} | #/properties/a
            {'$ref':'#/definitions/r:n.A','definitions':{'r:n.A':STR},'maxLength':1} | STR |
            STR | {V2020,'$ref':'#/$defs/a','$defs':{'a':STR},'maxLength':1} | 'maxLength'
            {} | {'items':{'$dynamicRef':'#a'}} | reader's '$dynamicRef'
            {V4} | {V4,'const':1} | reader's 'const'
            """)
    void judgesBothDirections(String wide, String narrow, String problem) {
        assertThat(parse(wide).problemsReading(parse(narrow))).isEmpty();
        List<String> problems = parse(narrow).problemsReading(parse(wide));
        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(String.join("\n", problems)).contains(problem);
        }
    }

    @Test
    void followsRegisteredReferences() {
        String text = "{'$id':'http://example.com/order.json','properties':{'c':{'$ref':'customer.json'}}}";
        String name = "http://example.com/customer.json";
        ParsedSchema narrow = parse(text, new Reference(name, json("{'properties':{'id':INT}}")));
        ParsedSchema wide = parse(text, new Reference(name, json("{'properties':{'id':{'type':'number'}}}")));
        assertThat(wide.problemsReading(narrow)).isEmpty();
        assertThat(narrow.problemsReading(wide))
                .singleElement()
                .asString()
                .startsWith("TYPE_NARROWED at customer.json#/properties/id");
    }

    @Test
    void unionsOfEventsCanGrow() {
        IntFunction<String> tagged = i -> "{'type':'object','required':['t'],'properties':{'t':{'const':" + i + "}}}";
        IntFunction<String> closed = i -> "{'type':'object','properties':{'p" + i + "':INT},CLOSED}";
        for (IntFunction<String> event : List.of(tagged, closed)) {
            ParsedSchema before = parse("{'oneOf':[" + list(30, event) + "]}");
            ParsedSchema after = parse("{'oneOf':[" + list(31, event) + "]}");
            assertThat(after.problemsReading(before)).isEmpty();
            assertThat(before.problemsReading(after)).isNotEmpty();
        }
    }

    @Test
    void discardsProofsThatAssumedAFailedGoal() {
        String text = "{'properties':{'p':{'anyOf':[{'$ref':'#/$defs/a'},true]},'q':{'$ref':'#/$defs/b'}},'$defs':{"
                + "'a':{'properties':{'b':{'$ref':'#/$defs/b'},'v':%s}},'b':{'properties':{'a':{'$ref':'#/$defs/a'}}}}}";
        String writer = text.replace("{'anyOf':[{'$ref':'#/$defs/a'},true]}", "{'$ref':'#/$defs/a'}")
                .formatted("STR");
        assertThat(parse(text.formatted("INT")).problemsReading(parse(writer))).isNotEmpty();
    }

    @Test
    void comparesSharedDefinitionsOnce() {
        String text = "{'$ref':'#/$defs/0','$defs':{"
                + list(
                        60,
                        i -> "'%d':{'properties':{'a':{'$ref':'#/$defs/%d'},'b':{'$ref':'#/$defs/%2$d'}}}"
                                .formatted(i, i + 1))
                + ",'60':INT}}";
        ParsedSchema wide = parse(text.replace("INT", "{'type':'number'}"));
        assertThat(wide.problemsReading(parse(text))).isEmpty();
        assertThat(parse(text).problemsReading(wide)).hasSize(1);
    }

    @Test
    void comparesLargeSchemas() {
        IntFunction<String> property = i -> "'p" + i + "':{'oneOf':[{'type':'null'},STR]}";
        assertThat(parse("{CLOSED,'properties':{" + list(3_001, property) + "}}")
                        .problemsReading(parse("{CLOSED,'properties':{" + list(3_000, property) + "}}")))
                .isEmpty();
    }

    @Test
    void limitsCombinationsAndDepth() {
        String choices = list(40, i -> "{'anyOf':[{'required':['a%d']},{'required':['b%1$d']}]}".formatted(i));
        ParsedSchema writer = parse("{'allOf':[" + choices + ",{'anyOf':[INT,STR]}]}");
        assertThatThrownBy(() -> parse("{'type':['integer','string']}").problemsReading(writer))
                .hasMessageContaining("too complex");

        String chain = "{'$ref':'#/$defs/0','$defs':{"
                + list(5_000, i -> "'%d':{'items':{'$ref':'#/$defs/%d'}}".formatted(i, i + 1)) + ",'5000':INT}}";
        assertThat(parse(chain).problemsReading(parse(chain))).isEmpty();
        assertThatThrownBy(() -> parse(chain).problemsReading(parse(chain.replace("INT", "STR"))))
                .hasMessageContaining("nested too deeply");
    }

    @Test
    void limitsTheCopiesOfNestedConstants() {
        String schema = "{'allOf':[" + list(40, i -> "{'$ref':'#" + "/const".repeat(i + 1) + "'}") + "],'const':"
                + "{'const':".repeat(40) + "'" + "x".repeat(500_000) + "'" + "}".repeat(41);

        assertThatThrownBy(() -> parse(schema)).hasMessageContaining("constants of the schema");
    }

    @Test
    void expensivePatternsAreNotRunUnboundedly() {
        ParsedSchema writer = parse("{'const':'" + "a".repeat(5_000) + "!'}");
        for (String pattern :
                List.of("^(a+)+$", "(((a{1000}){1000}){1000}){1000}", "a{1000}(?i){1000}(?i){1000}", "(a?){200}b")) {
            assertThat(parse("{'pattern':'" + pattern + "'}").problemsReading(writer))
                    .singleElement()
                    .asString()
                    .contains("'pattern'");
        }
    }
}
