// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

/** Events that the captured ones of PostgreSQL do not cover: those of other databases and settings, and bad ones. */
class DebeziumDecoderTest {
    private static final String PLACEHOLDER = "'__debezium_unavailable_value'";

    private final Decoder json = new ConnectJsonDecoder(new JsonDecoder(), true);
    private final Decoder upserts = new DebeziumDecoder(json, true, TypeMapping.V2);
    private final Decoder history = new DebeziumDecoder(json, false, TypeMapping.V2);

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static Headers oldKey(String key) {
        return new RecordHeaders().add("__debezium.oldkey", bytes(key));
    }

    private long position(String source) {
        return upserts.decode(bytes("{'op':'t','source':" + source + "}"))
                .change()
                .position();
    }

    @Test
    void positionsFollowTheLogOfEachDatabase() {
        assertThat(position("{'lsn':23045576}")).isEqualTo(23045576);
        assertThat(position("{'scn':'7001'}")).isEqualTo(7001);
        assertThat(position("{'file':'mysql-bin.000010','pos':4}"))
                .isGreaterThan(position("{'file':'mysql-bin.000009','pos':4000000000}"));
        assertThat(position("{'file':'','pos':4}")).isEqualTo(Change.NO_POSITION);
        assertThat(position("null")).isEqualTo(Change.NO_POSITION);
    }

    @Test
    void placeholdersAreFoundWithoutASchemaButNotInInserts() {
        String row = "'after':{'text':" + PLACEHOLDER + ",'bytes':'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==','map':{"
                + PLACEHOLDER + ":" + PLACEHOLDER + "},'uuids':['b68a35a7-17ad-35b3-af2a-ae46edb4545a'],'two':["
                + PLACEHOLDER + ",'x']}}";

        assertThat(upserts.decode(bytes("{'op':'u'," + row)).change().unchanged())
                .containsExactly("text", "bytes", "map", "uuids");
        assertThat(upserts.decode(bytes("{'op':'c'," + row)).change().unchanged())
                .isEmpty();
    }

    @Test
    void theOldKeyIsReadOnlyWhenValuesAreMissing() {
        byte[] partial = bytes("{'op':'c','after':{'id':2,'text':" + PLACEHOLDER + "}}");

        Change change = upserts.decode(partial, oldKey("{'schema':{},'payload':{'id':1}}"))
                .change();

        assertThat(change.isKeyChange()).isTrue();
        assertThat(change.before()).isEqualTo(Map.of("id", 1L));
        assertThatThrownBy(() -> upserts.decode(partial, oldKey("Struct{id=1}")))
                .hasMessageContaining("header.converter");
        assertThat(upserts.decode(bytes("{'op':'c','after':{'id':2}}"), oldKey("Struct{id=1}"))
                        .value())
                .isEqualTo(Map.of("id", 2L));
    }

    @Test
    void aMongoDbDocumentIsText() {
        byte[] partial = bytes("{'op':'u','after':null,'updateDescription':{'updatedFields':'{}'}}");

        assertThat(upserts.decode(bytes("{'op':'c','after':'{}'}")).value()).isEqualTo(Map.of("document", "{}"));
        assertThatThrownBy(() -> upserts.decode(partial)).hasMessageContaining("change_streams_update_full");
        assertThat(history.decode(partial).value()).asString().contains("updatedFields={}");
    }

    @Test
    void aFieldWithTheNameOfAnAddedColumnIsKept() {
        String schema = "{'type':'struct','fields':[{'field':'op','type':'string'},{'field':'after','type':'struct',"
                + "'fields':[{'field':'_op','type':'int32'},{'field':'_op_1','type':'int32'}]}]}";

        DecodedValue row =
                history.decode(bytes("{'schema':" + schema + ",'payload':{'op':'c','after':{'_op':5,'_op_1':6}}}"));

        assertThat(row.value()).asString().contains("_op_2=5, _op_1=6, _op=c");
        assertThat(Objects.requireNonNull(row.schema()).type()).asString().contains("_op_2: optional int");
    }

    @Test
    void tablesOfTheFirstMappingKeepTheirColumns() {
        Decoder released = new DebeziumDecoder(new ConnectJsonDecoder(new JsonDecoder(), false), false, TypeMapping.V1);
        String schema = "{'type':'struct','fields':[{'field':'after','type':'struct',"
                + "'fields':[{'field':'born','type':'int32','name':'io.debezium.time.Date'}]}]}";

        DecodedValue row = released.decode(
                bytes("{'schema':" + schema + ",'payload':{'op':'c','source':{'lsn':1},'after':{'born':20000}}}"));

        assertThat(row.schema()).isNull();
        assertThat(row.value()).isEqualTo(Map.of("born", 20000L, "_op", "c"));
    }

    @Test
    void unwrappedRecordsMarkTheirDeletes() {
        Decoder unwrapped = new DebeziumUnwrappedDecoder(json, true);

        for (String mark : new String[] {"'__deleted':'true'", "'__deleted':true", "'__op':'d'"}) {
            assertThat(unwrapped.decode(bytes("{'id':1," + mark + "}")).change())
                    .isEqualTo(Change.DELETE.from("", Change.NO_POSITION));
        }
        assertThat(unwrapped.decode(bytes("{'id':1,'__deleted':'false'}")).change())
                .isEqualTo(Change.WRITE.from("", Change.NO_POSITION));
        assertThat(unwrapped
                        .decode(bytes("{'text':" + PLACEHOLDER + "}"))
                        .change()
                        .unchanged())
                .containsExactly("text");
        assertThatThrownBy(() -> upserts.decode(bytes("{'id':1,'__op':'d'}")))
                .hasMessageContaining("debezium-unwrapped");
    }
}
