// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.partition.WriteMode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Clock;
import io.freshet.link.copy.CopyStatus.State;
import io.freshet.link.copy.ReadReplica.Route;
import io.freshet.link.source.SourceChannel.Leader;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real partition copies from a log in memory. */
class PartitionCopyTest implements CopySource, Clock {
    private static final short VERSION = 12;
    private static final Node FOLLOWER = new Node(2, "localhost", 2);
    private static final Uuid TOPIC_ID = new Uuid(7, 7);

    private final PartitionFixture fixture = new PartitionFixture();
    private final List<MemoryRecords> source = new ArrayList<>();
    private final LinkStore store = new LinkStore(() -> this.entries, this::swap);
    private CatalogEntries entries = CatalogEntries.NONE;
    private boolean isQuorumDown;
    private long sourceStart;
    private Uuid sourceTopicId = TOPIC_ID;
    private WriteMode mode = WriteMode.COPIED;
    private long neededFrom = Long.MAX_VALUE;
    private long nowNs;
    private ScriptedStream stream;
    private Partition log;
    private PartitionCopy copy;

    @BeforeEach
    void start() {
        fixture.context.rules().useModes(topic -> mode);
        open(new ScriptedStream(0));
        store.change(store.current())
                .put(LinkedTopic.copying(log.id().topic(), "old", TOPIC_ID.toString(), 0))
                .commit()
                .join();
    }

    private CompletableFuture<Boolean> swap(List<EntryChange> changes) {
        if (isQuorumDown) {
            return CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "no quorum"));
        }
        changes.forEach(change -> entries = entries.with(change.name(), change.next()));
        return CompletableFuture.completedFuture(true);
    }

    private void open(ScriptedStream next) {
        stream = next;
        stream.isReadable = true;
        log = fixture.open(stream);
        copy = new PartitionCopy(
                log,
                TOPIC_ID.toString(),
                new PartitionCopy.Parts(
                        this,
                        Runnable::run,
                        this,
                        id -> neededFrom,
                        new AtomicLong(),
                        new IncidentStore(store, Runnable::run)));
    }

    private void failOver() {
        open(stream.reopened(stream.leaderEpoch() + 1, null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGapAfterALagBeyondTheRetentionOfTombstonesIsRemembered(boolean lags) {
        fixture.topicConfig.putAll(Map.of("cleanup.policy", "compact", "delete.retention.ms", "60000"));
        open(new ScriptedStream(0));
        source.add(plain(3, "a"));
        run();
        nowNs += TimeUnit.MINUTES.toNanos(lags ? 2 : 0);
        source.add(plain(9, "b"));

        run();
        failOver();
        run();

        assertThat(baseOffsets(0, 1 << 20)).containsExactly(3L, 9L);
        assertThat(copy.progress().status(0).skipped().contains("delete.retention.ms"))
                .isEqualTo(lags);
    }

    @Test
    void readersSeeNoFillersAlsoAfterAFailover() {
        source.addAll(List.of(plain(3, "a"), plain(4, "b"), plain(9_000_000_000L, "c")));

        run();
        assertThat(baseOffsets(0, 1 << 20)).containsExactly(3L, 4L, 9_000_000_000L);
        failOver();

        assertThat(baseOffsets(0, 1 << 20)).containsExactly(3L, 4L, 9_000_000_000L);
        assertThat(baseOffsets(5, 1)).containsExactly(9_000_000_000L);

        open(stream.reopened(stream.leaderEpoch() + 1, log.checkpoint()));
        assertThat(baseOffsets(0, 1 << 20)).containsExactly(3L, 4L, 9_000_000_000L);
        assertThat(log.activeProducers()).isEmpty();
    }

    @Test
    void copiesTheWholeBatchThatHoldsTheSourcesStart() {
        source.add(plain(10, "a", "b", "c"));
        sourceStart = 12;

        run();

        assertThat(log.logStartOffset()).isEqualTo(12);
        assertThat(baseOffsets(12, 1)).containsExactly(10L);
        assertThat(status().skipped()).isEmpty();
    }

    @Test
    void dropsATransactionWithoutAMarkerOnlyAfterATableHasTheRecordsBeforeIt() {
        source.addAll(List.of(plain(0, "a", "b"), transactional(2, 7, 0)));
        run();
        source.clear();
        source.add(plain(10, "c"));
        sourceStart = 10;
        neededFrom = 1;

        run();
        assertThat(log.logStartOffset()).isEqualTo(1);

        neededFrom = 2;
        run();
        assertThat(log.lastStableOffset()).isEqualTo(11);
    }

    /** Copying stops only some time after a switch. */
    @Test
    void keepsWhatTheSourceDeletesAfterASwitch() {
        source.add(plain(0, "a", "b", "c"));
        run();
        mode = WriteMode.OPEN;
        sourceStart = 2;

        run();

        assertThat(log.logStartOffset()).isZero();
    }

    @Test
    void keepsWhatATableStillNeeds() {
        source.add(plain(0, "a", "b", "c"));
        run();
        neededFrom = 1;
        sourceStart = 3;

        run();

        assertThat(log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void forgetsATransactionWhoseMarkerTheSourceDeleted() {
        source.add(transactional(0, 1, 0));
        run();
        source.add(plain(50, "a"));
        sourceStart = 50;

        run();

        assertThat(status().skipped()).contains("1 to 49");
        assertThat(log.logStartOffset()).isEqualTo(50);
        assertThat(log.lastStableOffset()).isEqualTo(51);
    }

    @Test
    void skipsOffsetsOnlyAfterStoringThemForLaterLeaders() {
        source.add(plain(0, "a"));
        run();
        source.add(plain(50, "b"));
        sourceStart = 50;
        isQuorumDown = true;
        run();
        assertThat(log.logEndOffset()).isEqualTo(1);

        isQuorumDown = false;
        run();
        source.add(plain(60, "c"));
        sourceStart = 60;
        run();
        failOver();
        run();

        assertThat(status().endsAt(61)).isTrue();
        assertThat(status().skipped()).contains("58 of the offsets 1 to 59");
    }

    @Test
    void staysDivergedAfterAFailoverUntilTheTopicIsReplaced() {
        source.add(plain(0, "a"));
        run();
        source.clear();
        run();
        source.addAll(List.of(plain(0, "a"), plain(1, "b")));

        failOver();
        run();

        assertThat(status().state()).isEqualTo(State.DIVERGED);
        assertThat(status().problem()).contains("truncated or replaced");
        assertThat(log.logEndOffset()).isEqualTo(1);
        assertThat(store.current().incidents(log.id().topic(), new Uuid(9, 9)).divergence())
                .isEmpty();
        store.change(store.current())
                .remove(store.current().topicsOf("old").get(0))
                .commit()
                .join();
        assertThat(store.current().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortsATransactionWhoseMarkerTheCleanerRemoved(boolean keepsHeader) {
        source.addAll(List.of(transactional(0, 1, 0), transactional(1, 2, 0)));
        run();
        source.remove(0);
        if (keepsHeader) {
            ByteBuffer header = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
            DefaultRecordBatch.writeEmptyHeader(
                    header,
                    RecordBatch.MAGIC_VALUE_V2,
                    1,
                    (short) 0,
                    -1,
                    2,
                    2,
                    0,
                    TimestampType.CREATE_TIME,
                    1,
                    true,
                    true);
            source.add(MemoryRecords.readableRecords(header.flip()));
        }
        source.addAll(List.of(transactional(5, 1, 1), commit(6, 1), commit(7, 2)));

        run();

        assertThat(log.abortedTransactions(0, 8).join()).containsExactly(new AbortedTransaction(1, 0, 2, 1));
        assertThat(log.lastStableOffset()).isEqualTo(8);
    }

    /** One fetch from rack a, for which the leader prefers a follower that responds by {@code follower}. */
    private Route fetchInRack(UnaryOperator<FetchResponseData.PartitionData> follower) {
        Leader leader = copy.step(nowNs);
        leader = leader != null ? leader : Objects.requireNonNull(copy.step(nowNs));
        Route route = copy.route(leader, "a", nowNs);
        FetchResponseData.PartitionData data = fetch(copy.request(leader, 1 << 20));
        if (route.node().equals(FOLLOWER)) {
            data = follower.apply(data);
        } else if (!route.rack().isEmpty()) {
            data.setRecords(MemoryRecords.EMPTY).setPreferredReadReplica(FOLLOWER.id());
        }
        copy.onResponse(data, VERSION);
        stream.durable(stream.waiting());
        return route;
    }

    @Test
    void copiesFromThePreferredReplicaAndLearnsOfItsLagFromTheLeader() {
        source.add(plain(0, "a"));
        assertThat(fetchInRack(data -> data).rack()).isEmpty();
        source.add(plain(1, "b"));
        assertThat(fetchInRack(data -> data)).isEqualTo(new Route(Node.noNode(), "a"));
        assertThat(fetchInRack(data -> data).node()).isEqualTo(FOLLOWER);
        assertThat(status().endsAt(2)).isTrue();

        source.add(plain(2, "c"));
        UnaryOperator<FetchResponseData.PartitionData> stalled =
                data -> data.setRecords(MemoryRecords.EMPTY).setHighWatermark(1);
        fetchInRack(stalled);
        nowNs += TimeUnit.SECONDS.toNanos(5);
        fetchInRack(stalled);
        assertThat(fetchInRack(stalled).node()).isEqualTo(FOLLOWER);

        assertThat(status().lag()).isEqualTo(1);
        assertThat(status().problem()).isEmpty();
        assertThat(copy.route(leader(copy.id()).join(), "", nowNs)).isEqualTo(new Route(Node.noNode(), ""));
    }

    @Test
    void waitsForAZoneReaderThatDoesNotKnowTheOffsetsYet() {
        source.add(plain(0, "a"));
        fetchInRack(data -> data);
        copy.route(leader(copy.id()).join(), "", nowNs);

        copy.onResponse(
                new FetchResponseData.PartitionData().setHighWatermark(-1).setRecords(MemoryRecords.EMPTY), VERSION);
        nowNs += TimeUnit.SECONDS.toNanos(1);
        copy.onResponse(null, VERSION);

        assertThat(status().problem()).isEmpty();
        assertThat(status().state()).isEqualTo(State.COPYING);
        assertThat(status().sourceEndAgeMs()).isEqualTo(1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"out of range", "diverged", "no marker", "disconnected"})
    void asksTheLeaderWhenAFollowerDisagrees(String fault) {
        source.add(transactional(0, 1, 0));
        fetchInRack(data -> data);
        fetchInRack(data -> data);
        source.addAll(List.of(commit(1, 1), plain(2, "b")));

        if (fault.equals("disconnected")) {
            copy.onFailure(new FreshetException(ErrorKind.UNAVAILABLE, "disconnected"));
        } else {
            fetchInRack(data -> switch (fault) {
                case "out of range" -> data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
                case "diverged" ->
                    data.setDivergingEpoch(
                            new FetchResponseData.EpochEndOffset().setEpoch(0).setEndOffset(0));
                default -> data.setRecords(plain(2, "b"));
            });
        }

        assertThat(fetchInRack(data -> data).rack()).isEmpty();
        assertThat(status().endsAt(3)).isTrue();
        assertThat(log.lastStableOffset()).isEqualTo(3);
        assertThat(log.abortedTransactions(0, 3).join()).isEmpty();
        assertThat(fetchInRack(data -> data).rack()).isEmpty();
        nowNs += TimeUnit.SECONDS.toNanos(30);
        assertThat(fetchInRack(data -> data).rack()).isEqualTo("a");
    }

    private static MemoryRecords commit(long offset, long producerId) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 0, 0, producerId, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
    }

    @Test
    void indexesAbortedTransactionsAndHidesOpenOnesFromTheReconciler() {
        source.addAll(List.of(
                transactional(0, 1, 0),
                MemoryRecords.withEndTransactionMarker(
                        1, 0, 0, 1, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0)),
                plain(2, "a"),
                transactional(3, 2, 0)));

        run();

        assertThat(log.abortedTransactions(0, 4).join()).containsExactly(new AbortedTransaction(1, 0, 1, 2));
        assertThat(log.lastStableOffset()).isEqualTo(3);
        assertThat(log.openTransactions().before(4)).isEmpty();
        mode = WriteMode.OPEN;
        assertThat(log.openTransactions().before(4)).hasSize(1);
    }

    @Test
    void recognizesARetryOfACopiedBatchAfterTheSwitch() {
        source.add(PartitionFixture.idempotent(5, 0, 0, 2));
        run();
        mode = WriteMode.OPEN;

        assertThat(PartitionFixture.append(log, PartitionFixture.idempotent(5, 0, 0, 2))
                        .baseOffset())
                .isZero();
        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, 1})
    void convertsOlderFormatsAtTheSameOffsets(byte magic) {
        source.add(MemoryRecords.withRecords(magic, 0, Compression.gzip().build(), records("a", "b")));
        source.add(MemoryRecords.withRecords(magic, 2, Compression.NONE, records("c", "d")));

        run();
        failOver();
        run();

        assertThat(status().endsAt(4)).isTrue();
        List<String> found = new ArrayList<>();
        batches(0, 1 << 20)
                .forEach(batch -> batch.forEach(
                        record -> found.add(batch.magic() + ":" + record.offset() + UTF_8.decode(record.value()))));
        assertThat(found).containsExactly("2:0a", "2:1b", "2:2c", "2:3d");
    }

    @Test
    void stopsBeforeABatchWithAWrongCrc() {
        MemoryRecords damaged = plain(1, "b");
        damaged.buffer().put(damaged.sizeInBytes() - 2, (byte) 'x');
        source.addAll(List.of(plain(0, "a"), damaged));

        run();
        assertThat(status().endOffset()).isEqualTo(1);
        assertThat(status().problem()).contains("offset 1 has a wrong CRC");

        source.set(1, plain(1, "b"));
        run();
        assertThat(status().endsAt(2)).isTrue();
        assertThat(status().problem()).isEmpty();
    }

    @Test
    void waitsForTheWalWithoutReportingAProblem() {
        sourceStart = 20;
        stream.rejection = new FreshetException(ErrorKind.THROTTLED, "full");
        run();
        assertThat(status().problem()).isEmpty();
        assertThat(status().lag()).isEqualTo(20);
        assertThat(status().lagMs()).isPositive();

        stream.rejection = null;
        copy.onResponse(null, VERSION);

        assertThat(log.logEndOffset()).isEqualTo(20);
    }

    @Test
    void continuesIfTheSourceRecompressedOrCompactedTheLastBatch() {
        source.add(plain(0, "a", "b"));
        run();
        source.set(0, MemoryRecords.withRecords(1L, Compression.gzip().build(), records("b")));
        source.add(plain(2, "c"));

        failOver();
        run();

        assertThat(status().endsAt(3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a,x", "a,b,c"})
    void divergesIfTheSourceHasOtherRecords(String values) {
        source.add(plain(0, "a", "b"));
        run();
        source.clear();
        if (!values.isEmpty()) {
            source.add(plain(0, values.split(",", -1)));
        }

        copy.onResponse(new FetchResponseData.PartitionData().setErrorCode(Errors.FENCED_LEADER_EPOCH.code()), VERSION);
        run();

        assertThat(status().state()).isEqualTo(State.DIVERGED);
        assertThat(status().problem()).contains("at offset 0");
        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void namesTheLastLeaderEpochAndDivergesWhereTheSourceReports() {
        source.add(MemoryRecords.withRecords(0, Compression.NONE, 8, records("a", "b")));
        run();
        assertThat(copy.request(leader(copy.id()).join(), 1).lastFetchedEpoch).contains(8);

        copy.onResponse(
                new FetchResponseData.PartitionData()
                        .setDivergingEpoch(new FetchResponseData.EpochEndOffset()
                                .setEpoch(8)
                                .setEndOffset(1)),
                VERSION);

        assertThat(status().problem()).contains("diverged from the source at offset 1");
    }

    @Test
    void divergesIfTheTopicWasCreatedAgain() {
        sourceTopicId = new Uuid(8, 8);
        source.add(plain(0, "a"));

        run();

        assertThat(status().state()).isEqualTo(State.DIVERGED);
        assertThat(log.logEndOffset()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"COPIED", "HELD"})
    void rejectsClientsUnlessThisClusterOrdersThePartition(WriteMode restricted) {
        source.add(plain(0, "a"));
        run();
        mode = restricted;

        assertThatThrownBy(() -> PartitionFixture.append(log, PartitionFixture.plain(1)))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        assertThatThrownBy(() -> log.trim(1).join()).hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(log.keptFrom()).isZero();
        assertThat(log.uncleanableFrom()).isEqualTo(restricted == WriteMode.COPIED ? Long.MAX_VALUE : 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "HELD"})
    void copiesNothingUnlessTheSourceOrdersThePartition(WriteMode other) {
        mode = other;
        source.add(plain(0, "a"));

        run();

        assertThat(log.logEndOffset()).isZero();
    }

    private void run() {
        for (int i = 0; i < 12; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(3);
            copy.followIncidents();
            Leader leader = copy.step(nowNs);
            if (leader != null) {
                copy.onResponse(fetch(copy.request(leader, 1 << 20)), VERSION);
            }
            stream.durable(stream.waiting());
        }
    }

    private FetchResponseData.PartitionData fetch(FetchRequest.PartitionData request) {
        if (request.fetchOffset < sourceStart || request.fetchOffset > sourceEnd()) {
            return new FetchResponseData.PartitionData().setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
        }
        ByteBuffer out = ByteBuffer.allocate(4_096);
        source.forEach(records -> records.batches().forEach(batch -> {
            if (batch.nextOffset() > request.fetchOffset) {
                batch.writeTo(out);
            }
        }));
        return new FetchResponseData.PartitionData()
                .setHighWatermark(sourceEnd())
                .setLogStartOffset(sourceStart)
                .setRecords(MemoryRecords.readableRecords(out.flip()));
    }

    private long sourceEnd() {
        return source.isEmpty()
                ? sourceStart
                : source.get(source.size() - 1).lastBatch().orElseThrow().nextOffset();
    }

    private CopyStatus status() {
        return copy.progress().status(0);
    }

    private List<RecordBatch> batches(long offset, int maxBytes) {
        List<RecordBatch> all = new ArrayList<>();
        for (SharedBytes bytes :
                log.read(offset, maxBytes, log.highWatermark(), true).join().batches()) {
            MemoryRecords.readableRecords(bytes.view()).batches().forEach(all::add);
        }
        return all;
    }

    private List<Long> baseOffsets(long offset, int maxBytes) {
        return batches(offset, maxBytes).stream().map(RecordBatch::baseOffset).toList();
    }

    private static MemoryRecords plain(long offset, String... values) {
        return MemoryRecords.withRecords(offset, Compression.NONE, records(values));
    }

    private static MemoryRecords transactional(long offset, long producerId, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, producerId, (short) 0, sequence, 0, records("t"));
    }

    private static SimpleRecord[] records(String... values) {
        return Arrays.stream(values)
                .map(value -> new SimpleRecord(1, value.getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new);
    }

    @Override
    public CompletableFuture<Leader> leader(TopicPartition partition) {
        return CompletableFuture.completedFuture(new Leader(Node.noNode(), Optional.empty(), sourceTopicId));
    }

    @Override
    public Optional<Node> broker(int id) {
        return Optional.of(FOLLOWER);
    }

    @Override
    public void invalidate(String topic) {}

    @Override
    public CompletableFuture<Range> range(TopicPartition partition, Leader leader) {
        return CompletableFuture.completedFuture(new Range(sourceStart, sourceEnd()));
    }

    @Override
    public CompletableFuture<Records> read(TopicPartition partition, Leader leader, long offset) {
        return CompletableFuture.completedFuture(FetchResponse.recordsOrFail(
                fetch(new FetchRequest.PartitionData(TOPIC_ID, offset, -1, 1, Optional.empty()))));
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }
}
