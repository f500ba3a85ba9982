// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import static io.freshet.tables.api.IndexAction.DISCARD;
import static io.freshet.tables.api.IndexAction.SCAN;
import static io.freshet.tables.api.IndexStatus.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.writers.SteppedClock;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class IndexRequestsTest {
    private final SteppedClock clock = new SteppedClock();
    private final Queue<Runnable> started = new ArrayDeque<>();
    private final IndexRequests requests = new IndexRequests(this::work, started::add, clock);

    private IndexStatus work(TopicTable topic, IndexAction action) {
        clock.advanceSeconds(2);
        if (topic.topic().equals("broken")) {
            throw new FreshetException(ErrorKind.INDETERMINATE, "The table writer process has exited");
        }
        return action == DISCARD ? IndexStatus.DISCARDED : scanned(topic.topic());
    }

    private static IndexStatus scanned(String topic) {
        return new IndexStatus(IndexStatus.State.scanned, "", "1", 1, topic);
    }

    private IndexStatus poll(String topic, IndexAction action) {
        return requests.poll(new TopicTable(topic, "id-" + topic, Map.of()), action);
    }

    @Test
    void tablesTakeTurnsWithAPauseAfterEachScan() {
        assertThat(poll("a", SCAN)).isEqualTo(PENDING);
        assertThat(poll("a", SCAN)).isEqualTo(PENDING);
        assertThat(poll("b", SCAN)).isEqualTo(PENDING);
        assertThat(started).hasSize(1);
        started.remove().run();
        assertThat(poll("a", SCAN)).isEqualTo(scanned("a"));

        clock.advanceSeconds(7);
        assertThat(poll("a", SCAN)).isEqualTo(PENDING);
        assertThat(poll("b", SCAN)).isEqualTo(PENDING);
        assertThat(started).isEmpty();
        clock.advanceSeconds(1);
        poll("a", SCAN);
        started.remove().run();
        assertThat(poll("a", SCAN)).isEqualTo(PENDING);
        assertThat(poll("b", SCAN)).isEqualTo(scanned("b"));
    }

    @Test
    void theQueueIsBoundedAndForgetsAbandonedRequests() {
        for (int i = 0; i < IndexRequests.MAX_REQUESTS; i++) {
            assertThat(poll("t" + i, SCAN)).isEqualTo(PENDING);
        }
        assertThat(poll("late", SCAN).reason()).contains("too many requests");
        started.remove().run();
        clock.advanceSeconds(60);
        assertThat(poll("late", SCAN)).isEqualTo(PENDING);
        started.remove().run();
        assertThat(poll("late", SCAN)).isEqualTo(scanned("late"));
    }

    @Test
    void aDiscardDropsAnEarlierResult() {
        poll("a", SCAN);
        started.remove().run();
        clock.advanceSeconds(8);
        poll("a", DISCARD);
        started.remove().run();
        assertThat(poll("a", DISCARD)).isEqualTo(IndexStatus.DISCARDED);
        assertThat(poll("a", SCAN)).isEqualTo(PENDING);
    }

    @Test
    void aFailureIsTheResult() {
        poll("broken", SCAN);
        started.remove().run();
        assertThat(poll("broken", SCAN)).isEqualTo(IndexStatus.unavailable("The table writer process has exited"));
    }
}
