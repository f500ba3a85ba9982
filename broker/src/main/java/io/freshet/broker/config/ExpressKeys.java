// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.freshet.wal.slot.S3WalConfig.Batching;
import io.freshet.wal.slot.S3WalConfig.Flight;
import org.apache.kafka.common.config.ConfigDef;

/** The keys of the express WAL. */
public final class ExpressKeys {
    public static final String URIS = "wal.express.uris";
    public static final String CAPACITY_BYTES = "wal.express.capacity.bytes";
    public static final String BATCH_BYTES = "wal.express.batch.bytes";
    public static final String BATCH_AGE_MIN_MS = "wal.express.batch.age.min.ms";
    public static final String BATCH_AGE_MAX_MS = "wal.express.batch.age.max.ms";
    public static final String LATENCY_TARGET_MS = "wal.express.latency.target.ms";
    public static final String PUTS_PER_SECOND = "wal.express.puts.per.second";
    public static final String PUTS_IN_FLIGHT = "wal.express.puts.in.flight";
    public static final String BYTES_IN_FLIGHT = "wal.express.bytes.in.flight";
    public static final String HEDGE_MIN_MS = "wal.express.hedge.min.ms";

    private ExpressKeys() {}

    static ConfigDef addTo(ConfigDef definition) {
        definition
                .define(
                        URIS,
                        STRING,
                        "",
                        HIGH,
                        "The three stores of the express WAL, one in each availability zone, as comma-separated URIs"
                                + " with the syntax of storage.uri. A write is acknowledged when two of them hold"
                                + " it. A broker with this key cannot run the replicated WAL. If empty, express selects the replicated"
                                + " WAL, and of the other wal.express keys only the capacity applies.")
                .define(
                        CAPACITY_BYTES,
                        LONG,
                        256L << 20,
                        atLeast(8 << 20),
                        MEDIUM,
                        "Appends to the express WAL wait when it holds this many bytes that have not yet been"
                                + " uploaded to data objects. If not set, the default is reduced to fit in"
                                + " cache.tail.bytes together with the other WALs.");
        return addPacingTo(definition);
    }

    private static ConfigDef addPacingTo(ConfigDef definition) {
        return definition
                .define(
                        BATCH_BYTES,
                        INT,
                        Batching.FAST.maxBytes(),
                        between(4096, 1 << 30),
                        MEDIUM,
                        "The size at which an express WAL batch is closed, in bytes. Each batch is written as one"
                                + " object to each of the three stores.")
                .define(
                        BATCH_AGE_MIN_MS,
                        INT,
                        Batching.FAST.minAgeMs(),
                        between(1, 60_000),
                        LOW,
                        "The minimum linger time of an express WAL batch while another batch is in flight, in"
                                + " milliseconds.")
                .define(
                        BATCH_AGE_MAX_MS,
                        INT,
                        Batching.FAST.maxAgeMs(),
                        between(1, 60_000),
                        MEDIUM,
                        "The maximum linger time of an express WAL batch, in milliseconds. Under a steady load, the"
                                + " express WAL writes at least one batch per interval.")
                .define(
                        LATENCY_TARGET_MS,
                        INT,
                        Batching.FAST.latencyTargetMs(),
                        atLeast(1),
                        MEDIUM,
                        "The target latency from append to acknowledgement for the express WAL, in milliseconds. It"
                                + " is met only as far as the request budget (wal.express.puts.per.second) allows.")
                .define(
                        PUTS_PER_SECOND,
                        DOUBLE,
                        Batching.FAST.putsPerSecond(),
                        atLeast(0.01),
                        MEDIUM,
                        "The request budget of the express WAL, in batches per second; each batch takes three PUT"
                                + " requests. It works like wal.s3.puts.per.second.")
                .define(
                        PUTS_IN_FLIGHT,
                        INT,
                        Flight.FAST.maxSlots(),
                        between(1, 1000),
                        LOW,
                        "The maximum number of express WAL batches that are written concurrently.")
                .define(
                        BYTES_IN_FLIGHT,
                        LONG,
                        Flight.FAST.maxBytes(),
                        atLeast(4096),
                        LOW,
                        "The maximum total size of the express WAL batches that are written concurrently, in bytes. A"
                                + " larger batch is written alone.")
                .define(
                        HEDGE_MIN_MS,
                        INT,
                        Flight.FAST.minHedgeDelayMs(),
                        atLeast(1),
                        LOW,
                        "The minimum time before a slow express WAL PUT is hedged with a second request to the same"
                                + " store, in milliseconds.");
    }
}
