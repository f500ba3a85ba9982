// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static io.freshet.zones.read.ReadFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedPartitions;
import io.freshet.common.stream.StreamSegment;
import io.freshet.zones.calls.BrokerCalls.Subject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

class ZoneReaderTest {
    private final ReadFixture zones = new ReadFixture(1, 12, 1 << 20);
    private final ModelLog log = zones.log();

    private FakeRequest start(ModelLog of, long offset) {
        return zones.fetch(of, offset, 30_000, IsolationLevel.READ_UNCOMMITTED);
    }

    private FetchResponseData.PartitionData await(FakeRequest fetch) {
        return zones.await(fetch).get(0);
    }

    private FetchResponseData.PartitionData fetch(long offset) {
        return await(start(log, offset));
    }

    private FakeRequest waitingAt(long offset) {
        FakeRequest fetch = start(log, offset);
        zones.advance(100);
        assertThat(fetch.hasResponse()).isFalse();
        return fetch;
    }

    private FetchResponseData.PartitionData fetchCommitted(long offset) {
        return await(zones.fetch(log, offset, 500, IsolationLevel.READ_COMMITTED));
    }

    private static Errors errorOf(FetchResponseData.PartitionData response) {
        return Errors.forCode(response.errorCode());
    }

    private static List<Long> abortedProducers(FetchResponseData.PartitionData response) {
        return response.abortedTransactions().stream()
                .map(FetchResponseData.AbortedTransaction::producerId)
                .toList();
    }

    @Test
    void aSlotCostsOneNoticeAndOneGetForAllPartitionsAndConsumers() {
        List<FakeRequest> waiting = new ArrayList<>();
        for (int group = 0; group < 3; group++) {
            zones.logs.forEach(each -> waiting.add(start(each, 0)));
        }
        zones.advance(100);
        int polls = zones.calls.getOrDefault(Subject.WATCH, 0);
        long wireBytes = zones.wireBytes;
        zones.logs.forEach(each -> each.append(2, 5_000).isSlotComplete = false);

        for (Runnable acknowledgment : zones.putSlot()) {
            zones.advance(1);
            acknowledgment.run();
        }
        zones.logs.forEach(each -> each.isSlotComplete = true);
        zones.advance(1 + ReadFixture.CALL_MS + ReadFixture.GET_MS);

        assertThat(waiting)
                .allMatch(FakeRequest::hasResponse)
                .allSatisfy(fetch -> assertThat(offsets(await(fetch))).containsExactly(0L, 1L));
        assertThat(zones.slotReads).isOne();
        assertThat(zones.calls).containsEntry(Subject.WATCH, polls + 1).containsEntry(Subject.LOCATE, 0);
        assertThat(zones.wireBytes - wireBytes).isLessThan(80);
    }

    @Test
    void showsNothingOfASlotThatTheOwnerHasNotAcknowledged() {
        FakeRequest waiting = waitingAt(0);
        log.append(1, 10);
        zones.logs.get(1).append(1, 10);
        zones.putSlot().get(0).run();

        assertThat(offsets(await(waiting))).containsExactly(0L);
        assertThat(offsets(await(zones.fetch(zones.logs.get(1), 0, 200, IsolationLevel.READ_UNCOMMITTED))))
                .isEmpty();
    }

    @Test
    void theTailOfTheBlockWalCrossesOnce() {
        log.append(3, 100);
        zones.writeBlock();
        FakeRequest waiting = waitingAt(3);
        log.append(2, 100);
        zones.writeBlock();

        assertThat(offsets(await(waiting))).containsExactly(3L, 4L);
        for (int group = 0; group < 3; group++) {
            assertThat(offsets(fetch(0))).containsExactly(0L, 1L, 2L, 3L, 4L);
        }
        assertThat(zones.inlineBytes).isEqualTo(log.bytes(0, 5).remaining());
    }

    @Test
    void smallTailsUseTheNetworkUnlessRoutingIsStrict() {
        zones.isStrict = false;
        FakeRequest small = waitingAt(0);
        log.append(1, 100);
        zones.writeSlot();
        assertThat(offsets(await(small))).containsExactly(0L);
        assertThat(zones.slotReads).isZero();

        log.append(1, ReaderContext.INLINE_BYTES);
        zones.writeSlot();
        assertThat(offsets(fetch(1))).containsExactly(1L);
        assertThat(zones.slotReads).isOne();
        assertThat(zones.inlineBytes).isEqualTo(log.bytes(0, 1).remaining());
    }

    @Test
    void anIdleSubscriptionIsNearlySilentAndAnUnusedOneLeavesNothingBehind() {
        assertThat(offsets(fetch(0))).isEmpty();
        assertThat(zones.calls.get(Subject.WATCH)).isLessThanOrEqualTo(2 + 30_000 / OwnerSession.POLL_MS);

        zones.advance(OwnerLink.IDLE_MS + OwnerSession.EXPIRY_MS + 2_000);
        assertThat(log.listeners).isEmpty();
        assertThat(zones.taskCount()).isZero();
    }

    @Test
    void aFetchWithoutWaitStillGetsExistingRecords() {
        log.append(2, 10);
        zones.writeSlot();

        assertThat(offsets(await(zones.fetch(log, 0, 0, IsolationLevel.READ_UNCOMMITTED))))
                .containsExactly(0L, 1L);
    }

    @Test
    void aSlowConsumerWithALocalBacklogAlsoGetsRemoteRecords() {
        zones.local.add(ScriptedPartitions.batch(0, 1)).advance();
        log.append(3, 10);
        zones.writeSlot();

        for (long offset = 0; offset < 3; offset++) {
            Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
            wanted.put(log.key.id().topicPartition(), ReadFixture.at(offset, 1000, Optional.empty()));
            wanted.put(zones.local.id().topicPartition(), ReadFixture.at(0, 1000, Optional.empty()));

            assertThat(offsets(await(zones.send(ReadFixture.request(500, wanted)))))
                    .startsWith(offset);
            if (offset == 1) {
                // Another consumer keeps the subscription, but the extents expire.
                for (int i = 0; i < 3; i++) {
                    fetch(3);
                }
            } else {
                zones.advance(2L * OwnerLink.IDLE_MS);
            }
        }
    }

    @Test
    void idlePartitionsWithAnOldLastFetchedEpochDoNotStarveOthers() {
        ModelLog busy = zones.logs.get(1);
        log.append(1, 10);
        busy.append(2, 10);
        zones.writeBlock();
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        for (ModelLog next : List.of(log, busy)) {
            wanted.put(
                    next.key.id().topicPartition(), ReadFixture.at(1, 1 << 20, Optional.of(ModelLog.LEADER_EPOCH - 1)));
        }

        zones.await(zones.send(ReadFixture.request(500, wanted)));

        assertThat(offsets(zones.await(zones.send(ReadFixture.request(500, wanted)))
                        .get(1)))
                .containsExactly(1L);
        wanted.put(busy.key.id().topicPartition(), ReadFixture.at(2, 1 << 20, Optional.of(ModelLog.LEADER_EPOCH - 1)));
        assertThat(zones.await(zones.send(ReadFixture.request(500, wanted)))
                        .get(1)
                        .divergingEpoch()
                        .endOffset())
                .isOne();
    }

    @Test
    void anUnreachableOwnerDelaysLocalPartitionsOnceAndEndsInAnError() {
        zones.hasLease = false;
        zones.local.add(ScriptedPartitions.batch(0, 1)).advance();
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        wanted.put(log.key.id().topicPartition(), ReadFixture.at(0, 1000, Optional.empty()));
        wanted.put(zones.local.id().topicPartition(), ReadFixture.at(0, 1000, Optional.empty()));

        List<FetchResponseData.PartitionData> first = zones.await(zones.send(ReadFixture.request(500, wanted)));
        assertThat(zones.nowMs).isEqualTo(250);
        assertThat(zones.send(ReadFixture.request(500, wanted)).hasResponse()).isTrue();
        assertThat(errorOf(first.get(0))).isEqualTo(Errors.NONE);
        assertThat(offsets(first.get(1))).containsExactly(0L);

        zones.advance(ReaderContext.TIMEOUT_MS + 1_000);
        assertThat(errorOf(zones.await(zones.send(ReadFixture.request(500, wanted)))
                        .get(0)))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(zones.calls.get(Subject.WATCH)).isLessThan(35);
    }

    @Test
    void onlyTheOwnerDecidesThatAnOffsetIsOutOfRange() {
        waitingAt(0);
        zones.watchDelay = new CompletableFuture<>();
        log.append(3, 10);
        zones.writeSlot();

        FakeRequest ahead = waitingAt(2);
        assertThat(errorOf(fetch(4))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        zones.hasLease = false;
        assertThat(errorOf(fetch(4))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        zones.hasLease = true;
        zones.watchDelay.complete(null);
        assertThat(offsets(await(ahead))).containsExactly(2L);
    }

    @Test
    void anOwnerWithAnExtendedLeaseResetsOnlyConsumersBelowTheLogStart() {
        log.append(4, 10);
        zones.writeSlot();
        log.logStartOffset = 2;
        zones.hasLease = false;
        zones.isLeaseExtended = true;

        assertThat(offsets(fetch(2))).containsExactly(2L, 3L);
        assertThat(errorOf(fetch(1))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(errorOf(fetch(5))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        FetchResponseData.PartitionData diverged = await(zones.send(ReadFixture.request(
                500,
                Map.of(
                        log.key.id().topicPartition(),
                        ReadFixture.at(3, 1000, Optional.of(ModelLog.LEADER_EPOCH - 1))))));
        assertThat(errorOf(diverged)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void reportsDeletedRecordsAndDivergence() {
        log.append(4, 10);
        zones.writeSlot();
        assertThat(offsets(fetch(0))).hasSize(4);
        log.logStartOffset = 2;
        zones.advance(OwnerSession.CHECK_MS + 10);

        assertThat(errorOf(fetch(1))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(fetch(2).logStartOffset()).isEqualTo(2);
        FetchResponseData.PartitionData diverged = await(zones.send(ReadFixture.request(
                500,
                Map.of(
                        log.key.id().topicPartition(),
                        ReadFixture.at(3, 1000, Optional.of(ModelLog.LEADER_EPOCH - 1))))));
        assertThat(diverged.divergingEpoch().endOffset()).isOne();
        assertThat(offsets(diverged)).isEmpty();
    }

    @Test
    void aWaitingFetchFailsWhenThePartitionMovesOrTheOwnerLosesItsLeaseOrRestarts() {
        List<Runnable> events = List.of(
                log::fail,
                () -> zones.reader.retain((ownerId, key) -> false),
                () -> zones.hasLease = false,
                zones::restartOwner);
        for (Runnable event : events) {
            log.isFailed = false;
            zones.hasLease = true;
            FakeRequest waiting = start(log, 0);
            zones.advance(1_000);
            event.run();
            zones.advance(OwnerSession.POLL_MS);

            assertThat(waiting.hasResponse()).isTrue();
            assertThat(errorOf(await(waiting))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Test
    void waitsForAnOwnerThatIsStillOpeningThePartition() {
        log.append(1, 10);
        zones.writeBlock();
        log.isFailed = true;
        FakeRequest waiting = waitingAt(0);
        log.isFailed = false;

        assertThat(offsets(await(waiting))).containsExactly(0L);
    }

    @Test
    void locatesAgainAfterSlotsAndSegmentsWereDeleted() {
        await(zones.fetch(log, 0, 100, IsolationLevel.READ_UNCOMMITTED));
        for (int i = 0; i < 20; i++) {
            log.append(1, 10);
            zones.writeSlot();
            zones.advance(10);
        }
        zones.commit();
        assertThat(offsets(fetch(0))).hasSize(20);
        assertThat(zones.calls).containsEntry(Subject.LOCATE, 1);

        zones.deletedObjects.add(log.segments.firstEntry().getValue().objectId());
        log.segments.put(0L, new StreamSegment(log.streamId(), 0, 20, -5, 1, -1, -1));
        assertThat(offsets(fetch(0))).hasSize(20);
        assertThat(zones.inlineBytes).isZero();
    }

    @Test
    void aLostSlotOrAnUnreachableStoreIsAnErrorOnlyInStrictMode() {
        log.append(1, 100_000);
        zones.writeSlot();
        zones.deleteSlots();
        assertThat(errorOf(fetch(0))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        zones.advance(ReaderContext.STORE_PAUSE_MS);
        log.append(1, 100_000);
        zones.writeSlot();
        zones.isStoreDown = true;
        long startMs = zones.nowMs;
        assertThat(errorOf(fetch(1))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(zones.nowMs - startMs).isLessThan(ReaderContext.TIMEOUT_MS + 500);
        assertThat(zones.inlineBytes).isZero();

        zones.advance(ReaderContext.STORE_PAUSE_MS);
        zones.isStrict = false;
        assertThat(offsets(fetch(1))).containsExactly(1L);
        zones.commit();
        assertThat(offsets(fetch(0))).startsWith(0L);
    }

    @Test
    void listsATransactionThatSpansExtentsOnlyUpToItsMarker() {
        fetchCommitted(0);
        log.appendInTransaction(7);
        zones.writeSlot();
        assertThat(offsets(fetchCommitted(0))).isEmpty();
        log.append(1, 10);
        zones.writeBlock();
        zones.advance(10);

        log.abortedLookup = zones.after(50);
        log.endTransaction(7, true).appendInTransaction(7).endTransaction(7, false);
        zones.writeSlot();

        assertThat(abortedProducers(fetchCommitted(0))).containsExactly(7L);
        assertThat(abortedProducers(fetchCommitted(1))).containsExactly(7L);
        assertThat(offsets(fetchCommitted(3))).containsExactly(3L, 4L);
        assertThat(abortedProducers(fetchCommitted(3))).isEmpty();
        assertThat(zones.calls).containsEntry(Subject.LOCATE, 0);
    }

    @Test
    void discardsWhatItKnewBeforeLogCompaction() {
        log.appendInTransaction(7).endTransaction(7, true).append(1, 10);
        zones.writeBlock();
        assertThat(abortedProducers(fetchCommitted(0))).containsExactly(7L);

        zones.commit();
        log.batches.headMap(2L).clear();
        log.aborted.clear();
        log.rewriteCount++;
        zones.advance(OwnerSession.CHECK_MS + 10);

        FetchResponseData.PartitionData compacted = fetchCommitted(0);
        assertThat(offsets(compacted)).containsExactly(2L);
        assertThat(abortedProducers(compacted)).isEmpty();
    }

    @Test
    void neverReturnsFillers() {
        log.appendFiller();
        zones.writeSlot();
        zones.commit();
        log.appendFiller();
        zones.writeSlot();
        log.appendFiller().append(1, 10).appendFiller();
        zones.writeBlock();

        assertThat(offsets(fetch(0))).containsExactly(3L);
    }

    @Test
    void evictsSlotsBeyondItsCapacity() {
        for (int i = 0; i < 8; i++) {
            log.append(1, 300_000);
            zones.writeSlot();
            assertThat(offsets(fetch(i))).containsExactly((long) i);
        }
        assertThat(offsets(fetch(7))).containsExactly(7L);
        assertThat(zones.slotReads).isEqualTo(8);

        assertThat(offsets(fetch(0))).startsWith(0L);
        assertThat(zones.slotReads).isGreaterThan(8);
    }

    @Test
    void theLeaderNamesAReplicaAtOnceInEveryResponseOfASessionButNotForAnInvalidOffset() {
        zones.local.add(ScriptedPartitions.batch(0, 1)).advance();
        TopicPartition partition = zones.local.id().topicPartition();
        FakeRequest full =
                zones.send(ReadFixture.request(500, Map.of(partition, ReadFixture.at(0, 1000, Optional.empty())))
                        .rackId("b")
                        .metadata(FetchMetadata.INITIAL));
        int sessionId = full.response(FetchResponse.class).sessionId();
        FakeRequest incremental = zones.send(
                ReadFixture.request(500, Map.of()).rackId("b").metadata(FetchMetadata.newIncremental(sessionId)));
        FakeRequest invalid =
                zones.send(ReadFixture.request(500, Map.of(partition, ReadFixture.at(9, 1000, Optional.empty())))
                        .rackId("b"));

        for (FakeRequest fetch : List.of(full, incremental)) {
            assertThat(await(fetch).preferredReadReplica()).isEqualTo(3);
            assertThat(offsets(await(fetch))).isEmpty();
        }
        assertThat(errorOf(await(invalid))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(zones.nowMs).isZero();
    }

    @Test
    void theOwnerRejectsMalformedRequests() {
        for (byte[] bytes : new byte[][] {{}, {1}, {0, 2, 0, 0, 0, 0, 127}}) {
            CompletableFuture<ByteBuffer> call = zones.call(ReadFixture.OWNER, Subject.WATCH, ByteBuffer.wrap(bytes));
            zones.advance(10);
            assertThatThrownBy(() -> call.getNow(null)).hasMessageContaining("malformed");
        }
    }
}
