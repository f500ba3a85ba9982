// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;

/** The configuration keys of the prices that the cost endpoints and {@code freshet cost} use. */
public final class CostKeys {
    private static final String PREFIX = "cost.price.";
    public static final String CURRENCY = PREFIX + "currency";
    public static final String AS_OF = PREFIX + "as.of";
    public static final String STORAGE = PREFIX + "storage.gb.month";
    public static final String WRITES = PREFIX + "thousand.writes";
    public static final String READS = PREFIX + "thousand.reads";
    public static final String WRITTEN = PREFIX + "written.gb";
    public static final String READ = PREFIX + "read.gb";
    public static final String ZONES = PREFIX + "between.zones.gb";
    public static final String EXPRESS_WRITES = PREFIX + "express.thousand.writes";
    public static final String EXPRESS_READS = PREFIX + "express.thousand.reads";
    public static final String EXPRESS_WRITTEN = PREFIX + "express.written.gb";
    public static final String EXPRESS_READ = PREFIX + "express.read.gb";
    public static final String EXPRESS_ZONES = PREFIX + "express.between.zones.gb";

    public static ConfigDef addTo(ConfigDef definition) {
        return definition
                .define(CURRENCY, STRING, "USD", LOW, "The currency of the cost.price.* values. Used for display only.")
                .define(
                        AS_OF,
                        STRING,
                        "Amazon S3 Standard in us-east-1, September 2026",
                        LOW,
                        "The source and date of the cost.price.* values. Used for display only; update it when you"
                                + " change the prices.")
                .define(
                        STORAGE,
                        DOUBLE,
                        0.023,
                        atLeast(0),
                        LOW,
                        "The price of storing one GB (2^30 bytes) in the object store for one month.")
                .define(
                        WRITES,
                        DOUBLE,
                        0.005,
                        atLeast(0),
                        LOW,
                        "The price of 1,000 write or list requests to the object store.")
                .define(READS, DOUBLE, 0.0004, atLeast(0), LOW, "The price of 1,000 read requests to the object store.")
                .define(
                        WRITTEN,
                        DOUBLE,
                        0.0,
                        atLeast(0),
                        LOW,
                        "The price of transferring one GB to the object store, for example 0.0032 for S3 Express, or"
                                + " the charge of a NAT gateway.")
                .define(
                        READ,
                        DOUBLE,
                        0.0,
                        atLeast(0),
                        LOW,
                        "The price of transferring one GB from the object store, for example 0.0006 for S3 Express,"
                                + " or the charge of a NAT gateway.")
                .define(
                        ZONES,
                        DOUBLE,
                        0.02,
                        atLeast(0),
                        LOW,
                        "The price of transferring one GB between availability zones, including the charges on both"
                                + " sides.")
                .define(
                        EXPRESS_WRITES,
                        DOUBLE,
                        0.00113,
                        atLeast(0),
                        LOW,
                        "The price of 1,000 write or list requests to a store of the express WAL. The"
                                + " cost.price.express.* values also apply to an S3 directory bucket in wal.s3.uri, and default to the prices of S3 Express One Zone.")
                .define(
                        EXPRESS_READS,
                        DOUBLE,
                        0.00003,
                        atLeast(0),
                        LOW,
                        "The price of 1,000 read requests to a store of the express WAL.")
                .define(
                        EXPRESS_WRITTEN,
                        DOUBLE,
                        0.0032,
                        atLeast(0),
                        LOW,
                        "The price of transferring one GB to a store of the express WAL.")
                .define(
                        EXPRESS_READ,
                        DOUBLE,
                        0.0006,
                        atLeast(0),
                        LOW,
                        "The price of transferring one GB from a store of the express WAL.")
                .define(
                        EXPRESS_ZONES,
                        DOUBLE,
                        0.0,
                        atLeast(0),
                        LOW,
                        "The additional price of transferring one GB to a store of the express WAL in another"
                                + " availability zone. The default assumes that this is free, which has not been verified on a bill.");
    }

    private CostKeys() {}
}
