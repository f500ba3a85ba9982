// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.PartitionFixture;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Records keep their order when requests are held or rejected. */
class ProduceOrderTest extends ProduceFixture {
    /** The later batch was sent before the first one's response arrived, and the partition opens between the two. */
    @Test
    void aLaterBatchDoesNotOvertakeOneThatWasRejected() {
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(0))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        assertThat(codes(send(-1, 9, part(0, ofProducer(1))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        FakeRequest first = send(-1, 9, part(0, ofProducer(0)));
        FakeRequest second = send(-1, 9, part(0, ofProducer(1)));
        stream.durable(2);
        assertThat(responses(first).get(0).baseOffset()).isZero();
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }

    @Test
    void aGapThatARejectionHasJustCausedIsRetriable() {
        send(-1, 9, part(0, ofProducer(0)));
        stream.durable(1);
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(1))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        assertThat(codes(send(-1, 9, part(0, ofProducer(2))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);

        nowNanos += RejectedBatchOrder.ABANDONED_NS;
        assertThat(codes(send(-1, 9, part(0, ofProducer(2))))).containsExactly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatTimedOutWhileItWasHeld() {
        stream.overloaded = true;
        handler.overloaded(true);
        FakeRequest held = send(-1, 9, part(0, ofProducer(0)));
        nowNanos += 60_000_000_000L;
        scheduler.advance(60_000);
        assertThat(codes(held)).containsExactly(Errors.REQUEST_TIMED_OUT);
        stream.overloaded = false;
        handler.overloaded(false);

        assertOnlyTheFirstBatchIsAccepted(stream);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatTheWalLost() {
        FakeRequest lost = send(-1, 9, part(0, ofProducer(0)));
        stream.fail();
        assertThat(codes(lost)).containsExactly(Errors.REQUEST_TIMED_OUT);
        ScriptedStream reopened = stream.reopened(3, null);
        partition = fixture.open(reopened);

        assertOnlyTheFirstBatchIsAccepted(reopened);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneThatCouldNotBeVerified() {
        FakeRequest first = transactional(0);
        FakeRequest second = transactional(1);
        verifications.get(0).complete(Map.of(new TopicPartition("t", 0), Errors.COORDINATOR_LOAD_IN_PROGRESS));
        FakeRequest third = transactional(2);
        verifications.get(1).complete(Map.of(new TopicPartition("t", 0), Errors.NONE));

        assertThat(codes(first)).containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(codes(second)).as("shares the first verification").containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(codes(third)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /** A proxy rejects a client without a zone at first, and relays its later requests. */
    @Test
    void aRelayedBatchDoesNotOvertakeOneThatTheProxyRejected() {
        nowNanos += 3_600_000_000_000L;
        path = request -> new DelegatingRequest(request) {
            @Override
            public boolean isRelayed() {
                return true;
            }
        };

        assertOnlyTheFirstBatchIsAccepted(stream);
    }

    private void assertOnlyTheFirstBatchIsAccepted(ScriptedStream open) {
        FakeRequest overtaking = send(-1, 9, part(0, ofProducer(1)));
        assertThat(open.waiting()).isZero();
        assertThat(codes(overtaking)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        FakeRequest first = send(-1, 9, part(0, ofProducer(0)));
        open.durable(1);
        assertThat(responses(first).get(0).baseOffset()).isZero();
    }

    /** The producer may have since written the rejected batch on another broker. */
    @Test
    void aProducerThatThePartitionKnowsGoesOn() {
        send(-1, 9, part(0, ofProducer(0)));
        isOpen = false;
        assertThat(codes(send(-1, 9, part(0, ofProducer(0))))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        isOpen = true;
        FakeRequest next = send(-1, 9, part(0, ofProducer(1)));
        stream.durable(2);
        assertThat(responses(next).get(0).errorCode()).isZero();
    }

    @Test
    void requestsWaitInOrderWhileTheirPartitionMayLeave() {
        handler.moving(true);
        partition.park();
        FakeRequest first = send(-1, 12, part(0, PartitionFixture.plain(1)));
        FakeRequest second = send(-1, 12, part(0, PartitionFixture.plain(2)));
        scheduler.advance(100);
        assertThat(first.ends()).isEmpty();
        assertThat(stream.waiting()).isZero();
        partition.unpark();
        handler.moving(false);
        scheduler.advance(0);
        stream.durable(2);
        assertThat(responses(first).get(0).baseOffset()).isZero();
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }

    @Test
    void requestsWithoutAcksKeepTheirOrderAcrossTheConnectionsOfAClient() {
        handler.moving(true);
        partition.park();
        send(0, 12, part(0, PartitionFixture.plain(1)));
        partition.unpark();
        path = request -> new DelegatingRequest(request) {
            @Override
            public String connectionId() {
                return "another";
            }
        };
        send(0, 12, part(0, PartitionFixture.plain(2)));
        assertThat(stream.waiting()).isZero();

        handler.moving(false);
        scheduler.advance(0);
        stream.durable(1);
        assertThat(partition.highWatermark()).isEqualTo(1);
        stream.durable(1);
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void requestsOfAConnectionKeepTheirOrderWhateverTheirAcks() {
        handler.moving(true);
        partition.park();
        send(0, 12, part(0, PartitionFixture.plain(1)));
        partition.unpark();
        FakeRequest second = send(-1, 12, part(0, PartitionFixture.plain(2)));

        handler.moving(false);
        scheduler.advance(0);
        stream.durable(2);
        assertThat(responses(second).get(0).baseOffset()).isEqualTo(1);
    }
}
