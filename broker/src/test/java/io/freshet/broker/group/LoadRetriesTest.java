// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.ShortWaits;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.junit.jupiter.api.Test;

class LoadRetriesTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Errors> responses = new ArrayList<>();
    private Errors result = Errors.NOT_COORDINATOR;
    private boolean isArriving;
    private final List<Runnable> onDisconnect = new ArrayList<>();

    @Test
    void aRequestWaitsForThePartitionAndTheLoad() {
        isArriving = true;
        join();
        advance(1_000);
        isArriving = false;
        result = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        advance(1_000);
        assertThat(responses).isEmpty();

        result = Errors.MEMBER_ID_REQUIRED;
        advance(LoadRetries.BACKOFF_MS);
        assertThat(responses).containsExactly(Errors.MEMBER_ID_REQUIRED);
    }

    @Test
    void theWrongBrokerRespondsImmediately() {
        join();
        assertThat(responses).containsExactly(Errors.NOT_COORDINATOR);
    }

    @Test
    void aLongLoadIsReported() {
        result = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        join();
        advance(ShortWaits.MAX_WAIT_MS);
        assertThat(responses).containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void aRequestOfAClosedConnectionIsNotRetried() {
        result = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        join();
        advance(1_000);
        assertThat(onDisconnect).hasSize(1);
        onDisconnect.forEach(Runnable::run);
        result = Errors.NONE;
        advance(1_000);
        assertThat(responses).containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private void advance(long ms) {
        for (long left = ms; left > 0; left -= LoadRetries.BACKOFF_MS) {
            scheduler.advance(LoadRetries.BACKOFF_MS);
        }
    }

    private void join() {
        JoinGroupRequest body = new JoinGroupRequest(new JoinGroupRequestData(), (short) 9);
        new LoadRetries(
                        scheduler,
                        request -> isArriving,
                        request -> request.respond(body.getErrorResponse(result.exception())))
                .handle(new DelegatingRequest(new FakeRequest(body)) {
                    @Override
                    public void whenDisconnected(Runnable action) {
                        onDisconnect.add(action);
                    }

                    @Override
                    public void respond(AbstractResponse response) {
                        responses.addAll(response.errorCounts().keySet());
                    }
                });
    }
}
