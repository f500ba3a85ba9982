// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.tables.engine.catalog.NewTable;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.TableMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;

/**
 * What is published, and how.
 *
 * @param untilCaughtUp ends when the table has all that is committed in the topic at the start
 * @param acceptLoss goes on although the topic has deleted records that were not published
 * @param newMapping of the table if it is new
 * @param avoidsTypes whether new columns avoid the types that the catalog does not support
 */
public record PublishSettings(
        String topic,
        TableName table,
        RowSettings rows,
        boolean untilCaughtUp,
        boolean acceptLoss,
        TypeMapping newMapping,
        boolean avoidsTypes) {
    /** A property of the table. */
    private static final String ENVELOPE = "freshet.envelope";

    /**
     * Publishes without an end and stops at losses.
     *
     * @param settings by the names in {@link RowSettings#NAMES}, others are passed over; INVALID, with the reason, if one is wrong
     */
    public static PublishSettings of(String topic, TableName table, Map<String, String> settings) {
        return new PublishSettings(topic, table, RowSettings.of(settings), false, false, TypeMapping.V2, true);
    }

    /** The settings with which records were read into {@code table}, to the extent that the table records them. */
    public static Map<String, String> of(Table table) {
        Map<String, String> settings = new HashMap<>();
        settings.put(RowSettings.ENVELOPE, table.properties().getOrDefault(ENVELOPE, Envelope.none.name()));
        if (KeyColumns.of(table).isPresent()) {
            settings.put(RowSettings.MODE, TableMode.upsert.name());
            settings.put(
                    RowSettings.KEY_COLUMNS,
                    String.join(",", KeyColumns.of(table).names()));
        }
        return settings;
    }

    /** How the table begins if it is new. */
    public NewTable newTable() {
        ColumnFormat key = rows.newKeyFormat();
        ColumnFormat value = rows.valueFormat().orElse(ColumnFormat.raw);
        Map<String, String> properties = new HashMap<>(RowLayout.properties(key, value));
        properties.putAll(newMapping.properties());
        properties.putAll(keyColumns(value).properties());
        if (newDeletes() == DeleteMode.positions) {
            properties.put(DeleteMode.PROPERTY, DeleteMode.positions.name());
        }
        if (newMapping != TypeMapping.V1 && (key == ColumnFormat.json || value == ColumnFormat.json)) {
            properties.put(
                    MismatchPolicy.PROPERTY,
                    rows.mismatches().orElse(MismatchPolicy.keep).name());
        }
        properties.putAll(envelopeProperty());
        properties.put(TableProperties.FORMAT_VERSION, Integer.toString(rows.formatVersion()));
        return new NewTable(RowLayout.schema(key, value), properties);
    }

    /** New tables get the first type mapping while the cluster has brokers of an earlier release, which write only equality deletes. */
    private DeleteMode newDeletes() {
        return rows.mode() == TableMode.upsert && newMapping != TypeMapping.V1
                ? rows.deletes().orElse(DeleteMode.positions)
                : DeleteMode.keys;
    }

    /** INVALID if the settings ask for other deletes than the table has. */
    void requireDeletesOf(Table existing) {
        DeleteMode found = DeleteMode.of(existing);
        DeleteMode wanted = rows.deletes().orElse(found);
        if (wanted != found) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    RowSettings.DELETES + " is " + wanted + ", but the table " + table + " deletes rows by " + found
                            + ". Run freshet table convert " + table.option(topic) + " --deletes " + wanted
                            + (newMapping == TypeMapping.V1 ? " after the upgrade of the cluster is complete" : "")
                            + ", or remove the setting");
        }
    }

    /** What {@link #of(Table)} reads. */
    public Map<String, String> envelopeProperty() {
        return Map.of(ENVELOPE, rows.envelope().name());
    }

    /** @param value the format of values */
    KeyColumns keyColumns(ColumnFormat value) {
        return rows.mode() == TableMode.upsert
                ? KeyColumns.wanted(rows.keyColumns(), value)
                : new KeyColumns(List.of());
    }

    public PublishSettings endingWhenCaughtUp(boolean untilCaughtUp) {
        return new PublishSettings(topic, table, rows, untilCaughtUp, acceptLoss, newMapping, avoidsTypes);
    }

    /** See {@link RowSettings#withBuiltIn}. */
    public PublishSettings withBuiltIn(Function<String, RegistryTransport> builtIn) {
        return new PublishSettings(
                topic, table, rows.withBuiltIn(builtIn), untilCaughtUp, acceptLoss, newMapping, avoidsTypes);
    }

    public PublishSettings creatingWith(TypeMapping newMapping) {
        return new PublishSettings(topic, table, rows, untilCaughtUp, acceptLoss, newMapping, avoidsTypes);
    }

    public PublishSettings acceptingLoss(boolean acceptLoss) {
        return new PublishSettings(topic, table, rows, untilCaughtUp, acceptLoss, newMapping, avoidsTypes);
    }

    public PublishSettings avoidingTypes(boolean avoidsTypes) {
        return new PublishSettings(topic, table, rows, untilCaughtUp, acceptLoss, newMapping, avoidsTypes);
    }
}
