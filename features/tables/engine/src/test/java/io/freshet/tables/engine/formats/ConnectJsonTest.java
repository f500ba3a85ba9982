// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.InexactValue;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The types and layouts of Connect's JSON that the captured events of PostgreSQL do not have. */
class ConnectJsonTest {
    private static final String SCHEMA = "{'type':'struct','fields':[{'field':'a','type':'int32'}]}";

    private final Decoder decoder = new ConnectJsonDecoder(new JsonDecoder(), true);

    private DecodedValue decode(String json) {
        return decoder.decode(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private DecodedValue decode(String schema, String payload) {
        return decode("{'schema':" + schema + ",'payload':" + payload + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            int32  | org.apache.kafka.connect.data.Date      | -1                          | date        | 1969-12-31
            int32  | org.apache.kafka.connect.data.Time      | 1500                        | string      | 00:00:01.5
            int64  | org.apache.kafka.connect.data.Timestamp | -1                          | timestamptz | 1969-12-31T23:59:59.999Z
            int64  | io.debezium.time.NanoTimestamp          | -1                          | timestamp   | 1969-12-31T23:59:59.999999999
            int64  | io.debezium.time.NanoTime               | 36000000000001              | string      | 10:00:00.000000001
            int64  | io.debezium.time.MicroTime              | -3020399000000              | string      | -838:59:59
            int32  | io.debezium.time.Year                   | 2026                        | int         | 2026
            string | io.debezium.time.IsoDate                | '2024-10-04Z'               | date        | 2024-10-04
            string | io.debezium.time.IsoTime                | '03:04:05.120Z'             | string      | 03:04:05.12
            string | io.debezium.time.IsoTimestamp           | '2026-01-02T10:00:01Z'      | timestamp   | 2026-01-02T10:00:01
            string | io.debezium.time.ZonedTimestamp         | '2026-01-02T10:00:01+02:00' | timestamptz | 2026-01-02T10:00:01+02:00
            string | io.debezium.time.ZonedTimestamp         | '0000-00-00'                | timestamptz | InexactValue[nearest=null, exact=0000-00-00]
            int64  | io.debezium.time.MicroTimestamp         | -9223372036832400000        | timestamp   | InexactValue[nearest=0001-01-01T00:00, exact=-infinity]
            string | io.debezium.data.Uuid                   | '1-1-1-1-1'                 | uuid        | InexactValue[nearest=null, exact=1-1-1-1-1]
            string | io.debezium.time.Date                   | 'not a count'               | string      | not a count
            float  | other                                   | 'NaN'                       | float       | NaN
            int8   | other                                   | -128                        | int         | -128
            """)
    void aNameSelectsTheColumnType(String type, String name, String payload, String column, String value) {
        DecodedValue decoded = decode("{'type':'" + type + "','name':'" + name + "'}", payload);

        assertThat(Objects.requireNonNull(decoded.schema()).type()).hasToString(column);
        assertThat(decoded.value()).hasToString(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'scale':'2'                                   | 'B88='                  | decimal(38, 2)  | 19.99
            'scale':'18'                                  | 1234.123456789012345678 | decimal(38, 18) | 1234.123456789012345678
            'scale':'30','connect.decimal.precision':'65' | 1                       | decimal(38, 18) | 1
            'scale':'-3','connect.decimal.precision':'2'  | '/w=='                  | decimal(5, 0)   | -1E+3
            'scale':'5','connect.decimal.precision':'2'   | 'AQ=='                  | decimal(5, 5)   | 0.00001
            """)
    void decimalsAreExact(String parameters, String payload, String column, String value) {
        DecodedValue decoded = decode(
                "{'type':'bytes','name':'" + ConnectTypes.DECIMAL + "','parameters':{" + parameters + "}}", payload);

        assertThat(Objects.requireNonNull(decoded.schema()).type()).hasToString(column);
        assertThat(decoded.value()).hasToString(value);
    }

    @Test
    void mapsAreObjectsOrPairs() {
        String dates = ",'values':{'type':'int32','name':'io.debezium.time.Date'}}";

        assertThat(decode("{'type':'map','keys':{'type':'string'}" + dates, "{'a':1}")
                        .value())
                .hasToString("{a=1970-01-02}");
        assertThat(decode("{'type':'map','keys':{'type':'int16'}" + dates, "[[7,1],[8,null]]")
                        .value())
                .hasToString("{7=1970-01-02, 8=null}");
        assertThat(decode("{'type':'map','keys':{'type':'int16'}" + dates, "[[null,1]]")
                        .value())
                .isEqualTo(new InexactValue(null, "[[null,1]]"));
    }

    @Test
    void defaultsDoNotReplaceNullsAndUndeclaredFieldsAreKept() {
        DecodedValue decoded = decode(
                "{'type':'struct','fields':[{'field':'a','type':'string','optional':true,'default':'DE'}]}",
                "{'a':null,'b':[1]}");

        assertThat(decoded.value()).hasToString("{a=null, b=InexactValue[nearest=null, exact=[1]]}");
    }

    @Test
    void everyLayoutOfASchemaHasTheSameColumns() {
        DecodedValue first = decode(SCHEMA, "{'a':1}");

        for (DecodedValue next : new DecodedValue[] {
            decode(SCHEMA, "{'a':2}"), decode(" { 'payload': {'a':2},\n'schema': " + SCHEMA + " }\n")
        }) {
            assertThat(next.schema()).isSameAs(first.schema());
            assertThat(next.value()).isEqualTo(Map.of("a", 2));
        }
        assertThat(decode(SCHEMA.replace("'a'", "'b'"), "{'b':2}").schema()).isNotEqualTo(first.schema());
    }

    @Test
    void otherJsonHasNoSchema() {
        decode(SCHEMA, "{'a':1}");

        assertThat(decode(SCHEMA, "{'a':1},'more':true").schema()).isNull();
        assertThat(decode("null", "{'a':1}").value()).isEqualTo(Map.of("a", 1L));
        assertThat(decode("{'a':1}").value()).isEqualTo(Map.of("a", 1L));
        assertThat(decode("null", "null").change()).isEqualTo(Change.DELETE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'type':'struct','fields':[{'field':'a','type':'int32'}]} | {'a':3000000000} | the field a is not a valid int32
            {'type':'bytes'}                                          | '%'              | the payload is not a valid bytes
            {'type':'float'}                                          | 1e300            | the payload is not a valid float
            {'type':'double'}                                         | '1.5'            | the payload is not a valid double
            {'type':'array'}                                          | []               | has no type
            {'type':'struct','fields':[{'type':'int32'}]}             | {}               | has a field without a name
            {'type':'int32'}                                          | 1,               | not valid JSON
            """)
    void badInputHasItsReason(String schema, String payload, String reason) {
        // The second attempt finds the schema in the cache.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> decode(schema, payload))
                    .isInstanceOfSatisfying(
                            FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                    .hasMessageContaining(reason);
        }
    }
}
