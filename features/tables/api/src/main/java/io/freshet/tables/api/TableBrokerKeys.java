// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;

/** The broker configurations of table writers and of the built-in catalog. */
public final class TableBrokerKeys {
    public static final String TABLE_WAREHOUSE_URI = "table.warehouse.uri";
    public static final String TABLE_WRITER_PROCESS = "table.writer.process";
    public static final String TABLE_WRITER_CPU_PERCENT = "table.writer.cpu.percent";
    public static final String TABLE_WRITER_SLOTS = "table.writer.slots";
    public static final String TABLE_MAINTENANCE_INTERVAL_MS = "table.maintenance.interval.ms";
    public static final String TABLE_CATALOG_ACCESS = "table.catalog.access";

    private TableBrokerKeys() {}

    public static void addTo(ConfigDef keys) {
        keys.define(
                        TABLE_WAREHOUSE_URI,
                        STRING,
                        "",
                        MEDIUM,
                        "The object store that holds tables, under the prefix tables/. The format is the same as for"
                                + " storage.uri. If empty, storage.uri is used. Must be the same on all brokers.")
                .define(
                        TABLE_WRITER_PROCESS,
                        BOOLEAN,
                        true,
                        MEDIUM,
                        "Whether tables are written by a separate process. If false, table writers share the broker's heap"
                                + " and garbage collections, which uses less memory but slows down clients.")
                .define(
                        TABLE_WRITER_CPU_PERCENT,
                        INT,
                        50,
                        ConfigDef.Range.between(1, 100),
                        MEDIUM,
                        "The share of the broker's CPUs, in percent, that table writers may use on a busy machine when"
                                + " their tables are behind. Within table.lag.ms they use only as much of it as they"
                                + " need. Spare CPU is always available to them.")
                .define(
                        TABLE_WRITER_SLOTS,
                        INT,
                        0,
                        ConfigDef.Range.between(0, 64),
                        LOW,
                        "The number of table writers that run on this broker at the same time, for all tables. If 0,"
                                + " there is one per core, but at most one per 256 MiB of heap, and between 2 and 16.")
                .define(
                        TABLE_MAINTENANCE_INTERVAL_MS,
                        LONG,
                        3_600_000L,
                        ConfigDef.Range.between(1_000L, 30 * 86_400_000L),
                        LOW,
                        "The average interval between table maintenance runs, in milliseconds. Maintenance compacts"
                                + " small files, expires old snapshots and deletes orphaned files.")
                .define(
                        TABLE_CATALOG_ACCESS,
                        STRING,
                        "auto",
                        ConfigDef.ValidString.in("auto", "read", "write"),
                        MEDIUM,
                        "The access allowed to the table catalog on the HTTP listener: read, write or auto. auto allows"
                                + " writes if the listener authenticates users (subject to their ACLs) or is bound to a"
                                + " loopback address, and is read-only otherwise.");
    }
}
