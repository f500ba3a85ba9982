// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.produce.ProducerBatch.Source;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RejectedBatchOrderTest {
    private final Partition log = new PartitionFixture().open(new ScriptedStream(3));
    private final RejectedBatchOrder rejectedBatches = new RejectedBatchOrder();

    @Test
    void aBatchThatIsNotRetriedBlocksNothing() {
        rejectedBatches.failed(batch(7, 0), Errors.REQUEST_TIMED_OUT, 0);
        assertBlocked(batch(7, 1));

        rejectedBatches.failed(batch(7, 0), Errors.INVALID_RECORD, 0);

        assertThat(rejectedBatches.size()).isZero();
    }

    @Test
    void aBatchThatIsTooLargeIsRetriedOnlyIfItCanBeSplit() {
        rejectedBatches.failed(batch(7, 0), Errors.MESSAGE_TOO_LARGE, 0);
        assertThat(rejectedBatches.size()).isZero();

        rejectedBatches.failed(new ProducerBatch(batch(7, 0).source(), 0, true), Errors.MESSAGE_TOO_LARGE, 0);
        assertBlocked(batch(7, 2));
    }

    @Test
    void retriesOfLaterBatchesDoNotKeepAnAbandonedBatch() {
        rejectedBatches.failed(batch(7, 0), Errors.REQUEST_TIMED_OUT, 0);
        rejectedBatches.failed(batch(7, 1), Errors.NOT_LEADER_OR_FOLLOWER, TimeUnit.SECONDS.toNanos(59));

        rejectedBatches.expire(TimeUnit.SECONDS.toNanos(61));

        assertThat(rejectedBatches.size()).isZero();
    }

    @Test
    void aProducerMayDropTheBatchesThatADeletedTopicRejected() {
        rejectedBatches.failed(batch(7, 0), Errors.NOT_LEADER_OR_FOLLOWER, log.openedNanos() - 1);
        assertBlocked(batch(7, 6));
        assertBlocked(batch(7, 5));
        assertBlocked(batch(7, 5));
        long laterNs = log.openedNanos() + 2 * FirstBatches.AFTER_MOVE_NS + RejectedBatchOrder.ABANDONED_NS;

        assertThatThrownBy(() -> rejectedBatches.requireOrder(batch(7, 6), log, laterNs))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        assertThatCode(() -> rejectedBatches.requireOrder(batch(7, 5), log, laterNs))
                .doesNotThrowAnyException();
    }

    @Test
    void aGapIsRetriableAfterThePartitionHasMovedAwayAndBack() {
        rejectedBatches.failed(batch(7, 1), Errors.NOT_LEADER_OR_FOLLOWER, 0);
        long backNs = TimeUnit.SECONDS.toNanos(30);
        rejectedBatches.failed(batch(7, 50), Errors.NOT_LEADER_OR_FOLLOWER, backNs);

        assertThatThrownBy(() -> rejectedBatches.requireNoEarlierRejection(batch(7, 51), log, backNs))
                .isInstanceOf(NotLeaderOrFollowerException.class);
    }

    @Test
    void aGapIsRetriableUntilTheBatchAfterItHasBeenResentForAWhile() {
        rejectedBatches.failed(batch(7, 1), Errors.REQUEST_TIMED_OUT, 0);
        long releasedNs = TimeUnit.SECONDS.toNanos(20);

        assertThatThrownBy(() -> rejectedBatches.requireNoEarlierRejection(batch(7, 2), log, releasedNs))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        assertThatCode(() -> rejectedBatches.requireNoEarlierRejection(
                        batch(7, 2), log, releasedNs + RejectedBatchOrder.ABANDONED_NS))
                .doesNotThrowAnyException();
    }

    @Test
    void sequenceNumbersWrapAround() {
        rejectedBatches.failed(batch(7, Integer.MAX_VALUE), Errors.REQUEST_TIMED_OUT, 0);

        assertBlocked(batch(7, 0));
    }

    @Test
    void aRejectionByTopicIdAppliesToRequestsByName() {
        Source byId = batch(7, 0).source().withTopic("", log.id().topicId());
        rejectedBatches.failed(new ProducerBatch(byId, 0, false), Errors.UNKNOWN_TOPIC_ID, 0);

        assertBlocked(batch(7, 1));
    }

    @Test
    void theOldestRejectionsAreEvicted() {
        int producers = 2 * RejectedBatchOrder.MAX_ENTRIES;
        for (int producerId = 1; producerId <= producers; producerId++) {
            rejectedBatches.failed(batch(producerId, 0), Errors.REQUEST_TIMED_OUT, 0);
        }

        assertThat(rejectedBatches.size()).isLessThan(RejectedBatchOrder.MAX_ENTRIES);
        assertBlocked(batch(producers, 1));
    }

    private void assertBlocked(ProducerBatch batch) {
        assertThatThrownBy(() ->
                        rejectedBatches.requireOrder(batch, log, log.openedNanos() + 2 * FirstBatches.AFTER_MOVE_NS))
                .isInstanceOf(NotLeaderOrFollowerException.class);
    }

    private ProducerBatch batch(long producerId, int sequence) {
        return new ProducerBatch(
                new Source(log.id().topic(), Uuid.ZERO_UUID, log.id().partition(), producerId, (short) 0),
                sequence,
                false);
    }
}
