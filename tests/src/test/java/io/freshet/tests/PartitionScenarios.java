// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.nemesis.Enclosed;
import io.freshet.tests.nemesis.PrivateNetwork;
import io.freshet.tests.nemesis.PrivateNetwork.Link;
import io.freshet.tests.workload.Prober;
import io.freshet.tests.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;

/** The main program of {@link PartitionST}: three brokers that are voters too; exit code 0 if all went as it should. */
public final class PartitionScenarios implements AutoCloseable {
    static final String FAILURE = "Failed: ";

    private static final int BROKERS = 3;
    private static final int PARTITIONS = 4;
    private static final short METADATA_VERSION = 9;
    private static final long SESSION_MS = MetadataNodeConfig.DEFAULT_BROKER_SESSION_TIMEOUT_MS;

    /**
     * The maximum silence of a broker whose client listener is reachable, for a minute after a sign of overload ({@code SessionGrace}). The
     * start of a node on a small machine is such a sign.
     */
    private static final long GRACE_MS = 4 * SESSION_MS;

    /** Covers an election, the delays of the controller's timer, which extend all sessions, and the commit of the fencing. */
    private static final long DETECTION_MARGIN_MS = 3_000;

    /** From the detection until a client has written to all partitions: usually 1 to 4 s, but 8.5 s on an overloaded machine. */
    private static final long TAKEOVER_BOUND_MS = 10_000;

    /** From the end of a store outage until a client has written to all partitions. */
    private static final long RESUME_BOUND_MS = 15_000;

    /** Includes re-registering and creating a topic. */
    private static final long REJOIN_BOUND_MS = 30_000;

    /** An isolated broker is watched for this long after others have taken over. */
    private static final Duration WATCH = Duration.ofSeconds(2);

    private final PrivateNetwork network;
    private final ClusterOnS3 cluster;

    /** Checked last, so that a slow machine does not hide other failures. */
    private final SoftAssertions times = new SoftAssertions();

    private PartitionScenarios(PrivateNetwork network, Path directory) throws Exception {
        this.network = network;
        this.cluster = ClusterOnS3.start(directory, BROKERS, Map.of(), network.storeHost(), plan -> plan.in(network));
    }

    /** Arguments: the distribution, an empty directory. */
    public static void main(String[] arguments) throws Exception {
        Enclosed.endWithParent();
        System.setProperty("freshet.dist", arguments[0]);
        int code = 0;
        try (PartitionScenarios all = new PartitionScenarios(PrivateNetwork.create(BROKERS), Path.of(arguments[1]))) {
            int follower = all.otherThanController();
            all.cutOff(
                    "cut from its peers, but not from clients and store",
                    follower,
                    GRACE_MS,
                    () -> all.network.cut(follower, Link.PEERS),
                    () -> all.network.join(follower, Link.PEERS));
            int controller = all.cluster.controller();
            all.cutOff(
                    "the controller, cut from its peers, but not from clients and store",
                    controller,
                    GRACE_MS,
                    () -> all.network.cut(controller, Link.PEERS),
                    () -> all.network.join(controller, Link.PEERS));
            int mute = all.otherThanController();
            all.cutOff(
                    "heard by none of its peers, but hears them",
                    mute,
                    GRACE_MS,
                    () -> all.block(mute),
                    () -> all.unblock(mute));
            int lonely = all.otherThanController();
            all.cutOff("cut from all", lonely, SESSION_MS, () -> all.cutAll(lonely), () -> all.joinAll(lonely));
            all.withoutItsStore(all.otherThanController());
            Incidents.requireOnly();
            all.times.assertAll();
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.out.println(FAILURE + e.toString().replaceAll("\\s+", " "));
            code = 1;
        }
        System.out.flush();
        System.exit(code);
    }

    private int otherThanController() throws InterruptedException {
        int controller = cluster.controller();
        return cluster.nodes().ids().stream()
                .filter(id -> id != controller)
                .findFirst()
                .orElseThrow();
    }

    private void block(int from) throws IOException, InterruptedException {
        for (int other : cluster.nodes().ids()) {
            if (other != from) {
                network.block(from, other);
            }
        }
    }

    private void unblock(int from) throws IOException, InterruptedException {
        for (int other : cluster.nodes().ids()) {
            if (other != from) {
                network.unblock(from, other);
            }
        }
    }

    private void cutAll(int node) throws IOException, InterruptedException {
        for (Link link : Link.values()) {
            network.cut(node, link);
        }
    }

    private void joinAll(int node) throws IOException, InterruptedException {
        for (Link link : Link.values()) {
            network.join(node, link);
        }
    }

    /** What a scenario does to the network. */
    private interface Deed {
        void run() throws Exception;
    }

    /**
     * The others take over; from then on the victim acknowledges nothing, also to clients that go on asking it; healed, it serves again.
     *
     * @param maxSilenceMs how long the controller may wait for the victim's heartbeats
     */
    private void cutOff(String how, int victim, long maxSilenceMs, Deed cut, Deed heal) throws Exception {
        String topic = "partitioned-" + System.nanoTime();
        List<TopicPartition> partitions = cluster.createTopicOn(topic, PARTITIONS, victim);
        List<Integer> led = partitions.stream().map(TopicPartition::partition).toList();
        Workload writers =
                cluster.clients().workload(partitions).producers(2, 100).start();
        writers.awaitProgress();
        Map<Long, String> promised = new HashMap<>();
        try (DirectWrites direct = DirectWrites.start(cluster.nodes().bootstrap(victim), partitions.get(0));
                Prober probe = writers.probe()) {
            probe.acknowledgements().awaitAll(led);
            Awaitility.await("the victim answers")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !direct.acknowledged().isEmpty());
            long cutNanos = System.nanoTime();
            FaultErrors.LOST_STORE.allow();
            cut.run();
            long detectedMs = awaitFencedByOthers(victim, cutNanos);
            awaitOtherLeaders(victim, topic);
            probe.acknowledgements().mark();
            probe.acknowledgements().awaitAll(led);
            long takenOverNanos = System.nanoTime();
            long worstMs = probe.acknowledgements().worstMs(led, cutNanos);
            assertThat(endOffsetFrom(victim, partitions.get(0)))
                    .as("its end offset is stale")
                    .isEmpty();
            LockSupport.parkNanos(takenOverNanos + WATCH.toNanos() - System.nanoTime());
            long healedNanos = System.nanoTime();
            long late = direct.acknowledgedSince(takenOverNanos);
            heal.run();
            awaitServing(victim);
            long rejoinedMs = ClusterOnS3.msSince(healedNanos);
            long lateAfterHealing = direct.acknowledgedSince(takenOverNanos);
            promised.putAll(direct.acknowledged());
            System.out.printf(
                    "broker %d, %s: noticed after %d ms, its %d partitions took writes after %d ms; it acknowledged for"
                            + " %d ms, %d records after others had taken over, and refused with %s; healed after %d ms, it"
                            + " was back %d ms later%n",
                    victim,
                    how,
                    detectedMs,
                    led.size(),
                    worstMs,
                    direct.lastAcknowledgedMs(cutNanos),
                    late,
                    direct.rejectedSince(cutNanos),
                    (healedNanos - cutNanos) / 1_000_000,
                    rejoinedMs);
            assertThat(late).isZero();
            assertThat(lateAfterHealing).as("it leads these partitions no more").isZero();
            times.assertThat(detectedMs).as("detection, %s", how).isLessThan(maxSilenceMs + DETECTION_MARGIN_MS);
            times.assertThat(worstMs - detectedMs).as("takeover, %s", how).isLessThan(TAKEOVER_BOUND_MS);
            times.assertThat(rejoinedMs).as("rejoining, %s", how).isLessThan(REJOIN_BOUND_MS);
            assertThat(probe.finalErrors()).isEmpty();
        }
        cluster.awaitWhole();
        FaultErrors.end();
        writers.awaitProgress();
        writers.verify();
        assertRead(partitions.get(0), promised);
    }

    /**
     * Waits until no other broker lists the victim in its metadata. A client may keep querying the victim, which is unaware of the fencing.
     */
    private long awaitFencedByOthers(int victim, long sinceNanos) throws Exception {
        for (int other : cluster.nodes().ids()) {
            while (other != victim && brokersKnownTo(other).contains(victim)) {
                if (ClusterOnS3.msSince(sinceNanos) > 60_000) {
                    throw new IllegalStateException("Broker " + other + " still names broker " + victim);
                }
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
        return ClusterOnS3.msSince(sinceNanos);
    }

    /** Until then, the victim may acknowledge writes without its lease, because its WAL may have no fence yet. */
    private void awaitOtherLeaders(int victim, String topic) {
        int other = victim % BROKERS + 1;
        Awaitility.await("other brokers lead the partitions")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> metadataOf(other, List.of(topic)).topics().find(topic).partitions().stream()
                        .allMatch(partition -> partition.leaderId() >= 0 && partition.leaderId() != victim));
    }

    /** Empty if the broker returns an error, or does not respond. */
    private OptionalLong endOffsetFrom(int id, TopicPartition partition) {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(partition.partition())
                                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)))));
        try (DirectConnection connection = new DirectConnection(cluster.nodes().bootstrap(id), WATCH)) {
            var response = ((ListOffsetsResponseData) connection.sendRequest(ApiKeys.LIST_OFFSETS, (short) 5, request))
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0);
            return response.errorCode() == 0 ? OptionalLong.of(response.offset()) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    private List<Integer> brokersKnownTo(int id) throws IOException {
        return metadataOf(id, List.of()).brokers().stream()
                .map(broker -> broker.nodeId())
                .toList();
    }

    private MetadataResponseData metadataOf(int id, List<String> topics) throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(topics.stream()
                        .map(name -> new MetadataRequestData.MetadataRequestTopic().setName(name))
                        .toList());
        try (DirectConnection connection =
                new DirectConnection(cluster.nodes().bootstrap(id), Duration.ofSeconds(10))) {
            return (MetadataResponseData) connection.sendRequest(ApiKeys.METADATA, METADATA_VERSION, request);
        }
    }

    /** It gets a new partition, and takes writes for it; its metadata may be old at first. */
    private void awaitServing(int victim) throws Exception {
        while (true) {
            String topic = "again-" + System.nanoTime();
            try {
                List<TopicPartition> given = cluster.createTopicOn(topic, 1, victim);
                if (!cluster.led(topic, List.of(victim)).isEmpty()) {
                    try (Workload workload = cluster.clients().workload(given).start();
                            Prober probe = workload.probe()) {
                        probe.acknowledgements().awaitAll(List.of(0));
                        return;
                    }
                }
            } catch (ExecutionException e) {
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
    }

    /** Each acknowledged value is at its offset. */
    private void assertRead(TopicPartition partition, Map<Long, String> promised) {
        Map<Long, String> read = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = cluster.clients().consumer(Map.of())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofSeconds(5))
                        .forEach(record ->
                                read.put(record.offset(), new String(record.value(), StandardCharsets.UTF_8)));
            }
        }
        promised.forEach((offset, value) -> assertThat(read).containsEntry(offset, value));
        System.out.println("  " + promised.size() + " records that it acknowledged itself are where it said");
    }

    /** A leader that does not reach the store keeps its partitions, takes no writes, and takes them again when it does. */
    private void withoutItsStore(int victim) throws Exception {
        String topic = "storeless-" + System.nanoTime();
        List<TopicPartition> partitions = cluster.createTopicOn(topic, PARTITIONS, victim);
        List<Integer> led = partitions.stream().map(TopicPartition::partition).toList();
        Workload writers =
                cluster.clients().workload(partitions).producers(2, 100).start();
        writers.awaitProgress();
        try (Prober probe = writers.probe()) {
            probe.acknowledgements().awaitAll(led);
            FaultErrors.LOST_STORE.allow();
            network.cut(victim, Link.STORE);
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            long atFirst = probe.acknowledgements().count();
            LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
            long meanwhile = probe.acknowledgements().count() - atFirst;
            long healedNanos = probe.acknowledgements().mark();
            network.join(victim, Link.STORE);
            probe.acknowledgements().awaitAll(led);
            long worstMs = probe.acknowledgements().worstMs(led, healedNanos);
            System.out.printf(
                    "broker %d, cut from the store for 6 s: %d records acknowledged meanwhile, refused with %s; all its"
                            + " partitions took writes %d ms after it was healed%n",
                    victim, meanwhile, probe.rejections(), worstMs);
            times.assertThat(worstMs).as("resuming").isLessThan(RESUME_BOUND_MS);
            assertThat(probe.finalErrors()).isEmpty();
        }
        cluster.awaitWhole();
        FaultErrors.end();
        writers.awaitProgress();
        writers.verify();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
