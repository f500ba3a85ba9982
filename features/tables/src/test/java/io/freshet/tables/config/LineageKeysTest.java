// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.tables.api.LineageSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineageKeysTest {
    private static Optional<LineageSettings> of(String settings) {
        Map<String, String> values = new HashMap<>(Map.of(LineageKeys.KAFKA_NAMESPACE, "kafka://k.example:9092"));
        for (String one : settings.split(" ", -1)) {
            String[] pair = one.split("=", 2);
            values.put(one.startsWith("table.") ? pair[0] : "table.lineage." + pair[0], pair[1]);
        }
        return LineageKeys.of(new AbstractConfig(CatalogKeys.addTo(LineageKeys.addTo(new ConfigDef())), values, false));
    }

    @Test
    void settingsAreParsedAndShowNoSecret() {
        assertThat(of("interval.ms=1000")).isEmpty();
        LineageSettings settings = of("url=https://l.example/s3cret?k=s3cret auth=basic credential=me:s3cret")
                .orElseThrow();
        assertThat(settings.http().orElseThrow().authorization()).hasValue("Basic bWU6czNjcmV0");
        assertThat(settings.toString()).contains("https://l.example").doesNotContain("s3cret", "bWU6czNjcmV0");
        assertThat(settings.catalogNamespace()).isEqualTo("freshet");
        assertThat(of("topic=t table.catalog.type=rest table.catalog.uri=https://c.example/api?token=s3cret")
                        .orElseThrow()
                        .catalogNamespace())
                .isEqualTo("https://c.example/api");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "url=l.example:5000 | must be an HTTP or HTTPS URL",
                "url=http://l.example:70000 | must be an HTTP or HTTPS URL",
                "url=http://me:s3cret^@l.example | must be an HTTP or HTTPS URL",
                "url=http://me:s3cret@l.example | must not contain credentials",
                "url=http://l.example credential=s3cret | requires table.lineage.auth",
                "url=http://l.example auth=basic credential=s3cret | must be user:password",
                "url=http://l.example auth=token | must be a token",
                "url=http://l.example auth=token credential=s3cretä | must be a token",
                "topic=t auth=token credential=s3cret | requires table.lineage.url",
                "url=https://l.example ssl.truststore.location=missing ssl.truststore.password=s3cret | cannot be loaded",
                "url=https://l.example ssl.truststore.password=s3cret | requires table.lineage.ssl.truststore.location",
                "topic=__consumer_offsets | must be a topic name",
                "topic=t kafka.namespace= | kafka.namespace must be set",
                "topic=t kafka.namespace=kafka://a:9092,b:9092 | the one address",
                "topic=t job.namespace= | must not be empty"
            })
    void wrongValuesAreRejected(String settings, String message) {
        assertThatThrownBy(() -> of(settings))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("s3cret");
    }
}
