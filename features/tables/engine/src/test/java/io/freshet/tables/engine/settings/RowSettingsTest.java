// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.rows.ColumnFormat;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowSettingsTest {
    @Test
    void nothingGivenIsATableOfRawRecords() {
        RowSettings settings = RowSettings.of(Map.of("retention.ms", "1", "table.mode", " "));
        assertThat(settings.valueFormat()).isEmpty();
        assertThat(settings.mode()).isEqualTo(TableMode.append);
        assertThat(settings.badRecords()).isEqualTo(BadRecords.table);
        assertThat(settings.lag()).isEqualTo(Duration.ofMinutes(1));
        assertThat(settings.formatVersion()).isEqualTo(2);
    }

    @Test
    void eachSettingIsRead() {
        RowSettings settings =
                RowSettings.of(Map.of("table.key.format", "string", "table.lag.ms", "500", "table.errors", "halt"));
        assertThat(settings.keyFormat()).contains(ColumnFormat.string);
        assertThat(settings.lag()).isEqualTo(Duration.ofMillis(500));
        assertThat(settings.badRecords()).isEqualTo(BadRecords.halt);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "table.mode           | upsrt                | must be one of append, upsert",
                "table.value.format   | JSON                 | must be one of raw, string, json",
                "table.lag.ms         | -1                   | must be an integer from 0 to 86400000",
                "table.lag.ms         | soon                 | must be an integer",
                "table.format.version | 1                    | must be an integer from 2 to 3",
                "table.partition.by   | dya(created)         | 'dya' must be one of identity, year",
                "table.partition.by   | bucket(id)           | requires a positive number",
                "table.partition.by   | day(4, created)      | does not take a number",
                "table.partition.by   | day(created),         | '' is not a valid partition field",
                "table.partition.by   | day(created           | is not a valid partition field",
                "table.sort.by        | id,, name             | contains an empty column name",
                "table.key.columns    | id, id                | distinct column names",
                "table.key.columns    | id                    | set table.mode to upsert"
            })
    void whatIsWrongIsRejectedWithTheReason(String name, String text, String reason) {
        Map<String, String> settings = new HashMap<>();
        settings.put(name, text);
        assertThatThrownBy(() -> RowSettings.of(settings))
                .hasMessageContaining(name)
                .hasMessageContaining(reason);
    }

    @Test
    void aRejectedAddressDoesNotShowItsPassword() {
        assertThatThrownBy(() -> RowSettings.of(Map.of("table.schema.registry", "ftp://me:secret@registry")))
                .hasMessageContaining("http://registry:8081")
                .hasMessageNotContaining("secret");
    }
}
