// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.freshet.metadata.DefaultWal;
import io.freshet.metadata.WalLanes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/** The keys of the write-ahead log and its lanes. */
public final class WalKeys {
    /** Name of the lane on a file or raw device. */
    public static final String BLOCK = "block";
    /** Name of the lane on the object store. */
    public static final String S3 = "s3";
    /** Name of the lane on three stores, two of which acknowledge each write. */
    public static final String EXPRESS = "express";

    /** Selects the lane {@link #EXPRESS} with the disks of nodes as its stores. */
    public static final String REPLICATED = WalLanes.REPLICATED;

    static final List<String> LANES = List.of(BLOCK, S3, EXPRESS);

    public static final String WAL_LANES = "wal.lanes";
    /** Also the name of the topic configuration that overrides it. */
    public static final String WAL_LANE = "wal.lane";

    public static final String WAL_LANE_DOC =
            "The write-ahead log (WAL) to which the topic's records are written before they are acknowledged: replicated"
                    + " (the disks of several nodes), s3 (the object store; no local disk is required), block (a local file or raw"
                    + " device) or express (the stores in wal.express.uris; without them, the same as replicated). A change"
                    + " takes effect immediately, without interrupting clients.";

    public static final String WAL_TAKEOVER_PATH = "wal.takeover.path";
    /** Stands for a broker's id in {@link #WAL_TAKEOVER_PATH}. */
    public static final String TAKEOVER_BROKER = "{broker}";

    public static final String WAL_BLOCK_ABANDON = "wal.block.abandon";

    public static final String WAL_REPLICATED_CAPACITY_BYTES = "wal.replicated.capacity.bytes";
    public static final String WAL_REPLICA_ENABLE = "wal.replica.enable";
    public static final String WAL_REPLICATED_COPIES = "wal.replicated.copies";

    public static final String WAL_S3_URI = "wal.s3.uri";
    public static final String WAL_S3_PACING = "wal.s3.pacing";
    static final String PACING_AUTO = "auto";
    static final String PACING_STANDARD = "standard";
    static final String PACING_FAST = "fast";

    public static final String WAL_S3_CAPACITY_BYTES = "wal.s3.capacity.bytes";
    public static final String WAL_PARTITION_BYTES = "wal.partition.bytes";
    public static final String WAL_S3_BATCH_BYTES = "wal.s3.batch.bytes";
    public static final String WAL_S3_BATCH_AGE_MIN_MS = "wal.s3.batch.age.min.ms";
    public static final String WAL_S3_BATCH_AGE_MAX_MS = "wal.s3.batch.age.max.ms";
    public static final String WAL_S3_LATENCY_TARGET_MS = "wal.s3.latency.target.ms";
    public static final String WAL_S3_PUTS_PER_SECOND = "wal.s3.puts.per.second";
    public static final String WAL_S3_PUTS_IN_FLIGHT = "wal.s3.puts.in.flight";
    public static final String WAL_S3_BYTES_IN_FLIGHT = "wal.s3.bytes.in.flight";
    public static final String WAL_S3_HEDGE_MIN_MS = "wal.s3.hedge.min.ms";
    public static final String WAL_S3_FENCE_RETENTION_MS = "wal.s3.fence.retention.ms";

    private static final int MIB = 1 << 20;

    static final long MIN_PARTITION_BYTES = 8L * MIB;

    private WalKeys() {}

    /** Those of {@code keys} that have a value. */
    public static List<String> set(Map<String, ?> configured, String... keys) {
        return Stream.of(keys)
                .filter(key -> !Objects.toString(configured.get(key), "").isBlank())
                .toList();
    }

    /** The keys of {@code configured} that keep a broker from running the lanes of its cluster's default. */
    public static List<String> overriding(DefaultWal recorded, Map<String, ?> configured) {
        return recorded.yieldsToOtherKeys()
                ? set(configured, WAL_LANE, WAL_LANES, FreshetKeys.WAL_PATH, WAL_TAKEOVER_PATH, ExpressKeys.URIS)
                : set(configured, WAL_LANE, WAL_LANES);
    }

    /** The value of {@code wal.lane} that selects {@code lane} on a node with this configuration. */
    public static String setting(String lane, Map<String, ?> configured) {
        return WalLanes.setting(lane, set(configured, ExpressKeys.URIS).isEmpty());
    }

    /** The key that determines the capacity of {@code lane} on a node with this configuration. */
    public static String capacityKey(String lane, Map<String, ?> configured) {
        return switch (setting(lane, configured)) {
            case BLOCK -> FreshetKeys.WAL_CAPACITY_BYTES;
            case S3 -> WAL_S3_CAPACITY_BYTES;
            case EXPRESS -> ExpressKeys.CAPACITY_BYTES;
            default ->
                configured.containsKey(ExpressKeys.CAPACITY_BYTES)
                                && !configured.containsKey(WAL_REPLICATED_CAPACITY_BYTES)
                        ? ExpressKeys.CAPACITY_BYTES
                        : WAL_REPLICATED_CAPACITY_BYTES;
        };
    }

    /** The lanes that {@code wal.lanes} selects, without duplicates. */
    public static List<String> lanes(AbstractConfig values) {
        return values.getList(WAL_LANES).stream()
                .map(WalLanes::selectedBy)
                .distinct()
                .toList();
    }

    /** Derives {@code wal.lane} or {@code wal.lanes} from the other one, if its own default would contradict it. */
    static Map<String, String> completed(Map<String, String> configured) {
        Map<String, String> all = new HashMap<>(configured);
        List<String> lanes = List.of(all.getOrDefault(WAL_LANES, BLOCK).strip().split("\\s*,\\s*", -1));
        String lane = all.getOrDefault(WAL_LANE, "").strip();
        if (!lanes.contains(BLOCK) && LANES.contains(WalLanes.selectedBy(lanes.get(0)))) {
            all.putIfAbsent(WAL_LANE, lanes.get(0));
        } else if (WalLanes.selectedBy(lane).equals(EXPRESS)) {
            all.putIfAbsent(WAL_LANES, lane + "," + S3);
        }
        return all;
    }

    /** Adds the definitions. */
    static ConfigDef addTo(ConfigDef definition) {
        definition
                .define(
                        WAL_LANES,
                        LIST,
                        List.of(BLOCK, S3),
                        ConfigDef.ValidList.in(REPLICATED, S3, BLOCK, EXPRESS),
                        HIGH,
                        "The write-ahead logs (WALs) that this broker runs: any of s3, block, and either replicated or express. A WAL that is not"
                                + " listed is still opened while it may contain records from an earlier run, but no"
                                + " topic writes to it. With wal.lane=replicated or express, the default is that WAL and s3. A cluster that was created with several nodes has another default; see wal.lane.")
                .define(
                        WAL_LANE,
                        STRING,
                        BLOCK,
                        ValidString.in(REPLICATED, S3, BLOCK, EXPRESS),
                        HIGH,
                        "The default WAL for topics that do not set the topic configuration wal.lane. In a cluster that was created with three or more voters,"
                                + " the default is replicated with wal.lanes=replicated,s3, and in other clusters of several nodes it is s3. That applies from"
                                + " release 0.5.0 on. If wal.lanes omits the default, another lane of that list is used. Without wal.express.uris, express means replicated.");
        definition.define(
                WAL_REPLICATED_CAPACITY_BYTES,
                LONG,
                256L * MIB,
                atLeast(8 * MIB),
                MEDIUM,
                "Appends to the replicated WAL wait when it holds this many bytes that have not yet been uploaded to"
                        + " data objects. If not set, wal.express.capacity.bytes applies, or the default is reduced to fit in"
                        + " cache.tail.bytes together with the other WALs.");
        definition.define(
                WAL_TAKEOVER_PATH,
                STRING,
                "",
                LOW,
                "The path at which the block WALs of all brokers can be found, on NFS or on volumes that are"
                        + " reattached to another machine after a failure. {broker} in the path stands for the"
                        + " broker id. When a broker's session expires and no process holds the lock on its WAL, a"
                        + " broker that finds the WAL at this path uploads its records to the object store, and the"
                        + " partitions fail over. If empty, a block WAL is recovered only by its own broker.");
        definition.define(
                WAL_BLOCK_ABANDON,
                LIST,
                List.of(),
                ConfigDef.ValidList.anyNonDuplicateValues(true, false),
                LOW,
                "The block WALs whose records are permanently discarded, as <id>:<generation>. A startup that fails"
                        + " because of such a WAL reports the value to use. Each value identifies one WAL as of one"
                        + " startup, so it has no effect on later startups.");
        return ExpressKeys.addTo(addS3To(addS3StoreTo(addReplicatedTo(definition))));
    }

    private static ConfigDef addReplicatedTo(ConfigDef definition) {
        return definition
                .define(
                        WAL_REPLICA_ENABLE,
                        ConfigDef.Type.BOOLEAN,
                        null,
                        MEDIUM,
                        "Whether a broker that is not a voter offers its disk to the replicated WAL. The disk must outlive the"
                                + " process. If not set, it is true in clusters that release 0.6.0 or later created with several nodes,"
                                + " provided that the broker or the cluster's default uses the replicated WAL, and that the"
                                + " broker is not started with --format-if-empty. Voters always hold replicas.")
                .define(
                        WAL_REPLICATED_COPIES,
                        INT,
                        2,
                        between(2, 3),
                        MEDIUM,
                        "The number of replicas to which this broker's replicated WAL sends each write. With 2, the third"
                                + " copy is sent only on demand, such as after an error or a delay, provided that the three replicas"
                                + " are in different racks. With 3, it is always sent. Either way, a write is acknowledged when"
                                + " two replicas have synced it.");
    }

    private static ConfigDef addS3StoreTo(ConfigDef definition) {
        return definition
                .define(
                        WAL_S3_URI,
                        STRING,
                        "",
                        MEDIUM,
                        "A separate store for the S3 WAL, with the syntax of storage.uri. Records that have not yet"
                                + " been uploaded are only as durable as this store. If empty, the S3 WAL is in the"
                                + " cluster's object store.")
                .define(
                        WAL_S3_PACING,
                        STRING,
                        PACING_AUTO,
                        ValidString.in(PACING_AUTO, PACING_STANDARD, PACING_FAST),
                        MEDIUM,
                        "Selects the defaults of the S3 WAL's batch, latency, request and hedging keys: standard for"
                                + " those listed here, fast for those of the corresponding wal.express keys. With"
                                + " auto, pacing is fast if wal.s3.uri is an S3 directory bucket.");
    }

    private static ConfigDef addS3To(ConfigDef definition) {
        return definition
                .define(
                        WAL_S3_CAPACITY_BYTES,
                        LONG,
                        256L * MIB,
                        atLeast(8 * MIB),
                        MEDIUM,
                        "Appends to the S3 WAL wait when it holds this many bytes that have not yet been uploaded to"
                                + " data objects. If not set, the default is reduced to fit in cache.tail.bytes"
                                + " together with the other WALs.")
                .define(
                        WAL_PARTITION_BYTES,
                        LONG,
                        640L * MIB,
                        atLeast(MIN_PARTITION_BYTES),
                        LOW,
                        "The maximum bytes of one partition on the replicated, S3 or express WAL that have not yet been uploaded,"
                                + " including 512 for each batch. Keep it below 80% of cache.tail.bytes of the smallest broker, which"
                                + " could otherwise not take over the partition. If not set, it is reduced to 80% of this broker's"
                                + " cache.tail.bytes, but not below a configured capacity of these WALs.")
                .define(
                        WAL_S3_BATCH_BYTES,
                        INT,
                        8 * MIB,
                        between(4096, 1 << 30),
                        MEDIUM,
                        "The size at which an S3 WAL batch is closed, in bytes. Each batch is written as one object.")
                .define(
                        WAL_S3_BATCH_AGE_MIN_MS,
                        INT,
                        5,
                        between(1, 60_000),
                        LOW,
                        "The minimum linger time of an S3 WAL batch while another PUT is in flight, in milliseconds."
                                + " The first batch after an idle period is written immediately.")
                .define(
                        WAL_S3_BATCH_AGE_MAX_MS,
                        INT,
                        250,
                        between(1, 60_000),
                        MEDIUM,
                        "The maximum linger time of an S3 WAL batch, in milliseconds. Under a steady load of less"
                                + " than wal.s3.batch.bytes per interval, the S3 WAL writes one object per interval."
                                + " This key alone trades latency for request cost; freshet cost lists the prices.")
                .define(
                        WAL_S3_LATENCY_TARGET_MS,
                        INT,
                        100,
                        atLeast(1),
                        MEDIUM,
                        "The target latency from append to acknowledgement for the S3 WAL, in milliseconds. It is"
                                + " met only as far as the request budget (wal.s3.puts.per.second) allows.")
                .define(
                        WAL_S3_PUTS_PER_SECOND,
                        DOUBLE,
                        4.0,
                        atLeast(0.01),
                        MEDIUM,
                        "The request budget of the S3 WAL: the number of objects per second that it may write before"
                                + " a batch is full or reaches wal.s3.batch.age.max.ms. Up to eight unused requests"
                                + " accumulate for bursts. If not set, the budget is one request per maximum"
                                + " linger time, and batches that a client waits for (offset commits, transactions, synchronous"
                                + " or saturated producers) are written sooner. Beside other traffic, that can raise the requests to six"
                                + " times the budget, but not above 100 per second. Setting this key disables that.")
                .define(
                        WAL_S3_PUTS_IN_FLIGHT,
                        INT,
                        8,
                        between(1, 1000),
                        LOW,
                        "The maximum number of concurrent PUT requests of the S3 WAL.")
                .define(
                        WAL_S3_BYTES_IN_FLIGHT,
                        LONG,
                        64L * MIB,
                        atLeast(4096),
                        LOW,
                        "The maximum total size of the S3 WAL batches that are written concurrently, in bytes. A larger"
                                + " batch is written alone.")
                .define(
                        WAL_S3_HEDGE_MIN_MS,
                        INT,
                        50,
                        atLeast(1),
                        LOW,
                        "The minimum time before a slow S3 WAL PUT is hedged with a second, parallel request, in"
                                + " milliseconds.")
                .define(
                        WAL_S3_FENCE_RETENTION_MS,
                        LONG,
                        24 * 3_600_000L,
                        atLeast(1000),
                        LOW,
                        "How long the fence object of a stopped broker's replicated, S3 or express WAL is retained, in milliseconds. Must"
                                + " be longer than any request can remain in flight.");
    }
}
