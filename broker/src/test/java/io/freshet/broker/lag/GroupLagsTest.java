// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.lag;

import static io.freshet.broker.fake.ScriptedPartitions.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.lag.GroupLag.PartitionLag;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupLagsTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);

    /** One partition, because no groups are listed while another one is loading. */
    private final ControlFixture broker = new ControlFixture(Map.of("offsets.topic.num.partitions", "1"));

    private final Time time = new Time();
    private boolean isCompacted;
    private ScriptedPartition events;
    private GroupLags lags;

    private static final class Time implements Clock {
        private final AtomicLong nowMs = new AtomicLong(100_000);

        @Override
        public long wallMs() {
            return nowMs.get();
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs.get());
        }
    }

    @BeforeEach
    void start() {
        events = new ScriptedPartition(new TopicIdPartition(broker.cluster.createTopic("events", 1), EVENTS));
        PartitionLogs logs = new PartitionLogs() {
            @Override
            public Optional<? extends PartitionLog> log(TopicPartition partition) {
                return partition.equals(EVENTS) ? Optional.of(events) : Optional.empty();
            }

            @Override
            public void addLeadershipListener(LeadershipListener listener) {}
        };
        lags = new GroupLags(
                broker.groups.coordinator(),
                new GroupLags.Sources(
                        ControlFixture.NODE_ID,
                        "PLAINTEXT",
                        broker.cluster,
                        logs,
                        (to, request) -> CompletableFuture.failedFuture(new AssertionError("no other broker")),
                        topic -> isCompacted,
                        Runnable::run,
                        new ManualScheduler()),
                time);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aGroupThatStandsStillGetsLaterByTheClockAndIsLookedUpOnce() {
        events.add(batch(0, 10_000, 20_000))
                .add(batch(2, 30_000, 40_000, 50_000))
                .advance();
        commit(3);

        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 3, 5, 2, 60_000, false));
        time.nowMs.addAndGet(7_000);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 3, 5, 2, 67_000, false));
        events.add(batch(5, 106_000)).advance();
        time.nowMs.addAndGet(7_000);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 3, 6, 3, 74_000, false));
        assertThat(events.reads).isEqualTo(1);
        assertThat(events.references).hasValue(0);
    }

    @Test
    void aGroupThatCatchesUpIsAsLateAsItsNextRecord() {
        events.add(batch(0, 10_000, 20_000)).add(batch(2, 30_000, 99_000)).advance();
        commit(0);
        assertThat(lag().behindMs()).isEqualTo(90_000);
        time.nowMs.addAndGet(2_000);
        commit(3);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 3, 4, 1, 3_000, false));
        time.nowMs.addAndGet(2_000);
        commit(4);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 4, 4, 0, 0, false));
    }

    @Test
    void onACompactedTopicItIsTheNextRecordThatIsStillThere() {
        isCompacted = true;
        events.add(batch(0, 10_000)).add(batch(1, 20_000)).add(batch(7, 80_000)).advance();
        commit(1);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 1, 8, 7, 80_000, false));

        events.removeBatch(1);
        time.nowMs.addAndGet(61_000);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 1, 8, 7, 81_000, false));
    }

    @Test
    void endsOfTransactionsAreNothingToRead() {
        MemoryRecords end = MemoryRecords.withEndTransactionMarker(
                1, 30_000, 0, 7L, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
        events.add(batch(0, 10_000)).add(end).advance();
        commit(1);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 1, 2, 1, 0, false));
    }

    @Test
    void retentionMayHaveTakenWhatAGroupHadNotRead() {
        events.add(batch(0, 10_000)).add(batch(1, 20_000)).advance();
        events.logStartOffset = 1;
        commit(0);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 0, 2, 2, 80_000, true));
    }

    @Test
    void anOffsetBeyondTheEndIsFlagged() {
        events.add(batch(0, 10_000)).advance();
        commit(5_000);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 5_000, 1, 0, 0, true));
    }

    @Test
    void aShareGroupContinuesAfterItsAcknowledgedRecords() {
        var group = new CoordinatedGroups.Committed(new ListedGroup(), 0, Map.of(EVENTS, 0L), Map.of(EVENTS, 3L));
        assertThat(group.nextOffset(EVENTS, 0, 10)).isEqualTo(7);
    }

    @Test
    void whatCannotBeReadIsUnknown() {
        events.add(batch(0, 10_000)).advance();
        events.readFailure = new IllegalStateException("the store is gone");
        commit(0);
        assertThat(lag()).isEqualTo(new PartitionLag("events", 0, 0, 1, 1, GroupLag.UNKNOWN, false));
    }

    private PartitionLag lag() {
        List<GroupLag> groups = lags.query().orTimeout(20, TimeUnit.SECONDS).join();
        assertThat(groups).hasSize(1);
        GroupLag group = groups.get(0);
        assertThat(group.group()).isEqualTo("readers");
        assertThat(group.members()).isZero();
        assertThat(lags.last()).isEqualTo(groups);
        return group.partitions().get(0);
    }

    /** As a consumer does that is no member of its group. */
    private void commit(long offset) {
        await().atMost(Duration.ofSeconds(20)).until(() -> tryCommit(offset) == Errors.NONE);
    }

    private Errors tryCommit(long offset) {
        broker.call(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                        .setKeyType(CoordinatorType.GROUP.id())
                        .setCoordinatorKeys(List.of("readers")))
                .build((short) 6));
        OffsetCommitResponse response =
                broker.call(OffsetCommitRequest.Builder.forTopicNames(new OffsetCommitRequestData()
                                .setGroupId("readers")
                                .setGenerationIdOrMemberEpoch(-1)
                                .setTopics(List.of(new OffsetCommitRequestTopic()
                                        .setName("events")
                                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                                .setPartitionIndex(0)
                                                .setCommittedOffset(offset))))))
                        .build((short) 9));
        return Errors.forCode(
                response.data().topics().get(0).partitions().get(0).errorCode());
    }
}
