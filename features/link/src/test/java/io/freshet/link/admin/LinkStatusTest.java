// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.copy.CopyStatus;
import io.freshet.link.state.LinkedTopic;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LinkStatusTest {
    private final TopicSummary summary = new TopicSummary(LinkedTopic.copying("orders", "old", "", 0), 2);

    private void report(int partition, long endOffset, long sourceEndOffset, String problem) {
        summary.add(new CopyStatus(
                "orders",
                partition,
                0,
                0,
                CopyStatus.State.COPYING,
                100,
                endOffset,
                endOffset,
                sourceEndOffset,
                0,
                10,
                0,
                problem,
                ""));
    }

    @Test
    void progressCountsFromTheStartOfTheLog() {
        report(0, 200, 200, "");
        report(1, 100, 400, "");

        assertThat(summary.build())
                .extracting(LinkReport.Topic::lag, LinkReport.Topic::copiedPercent)
                .containsExactly(300L, 25);
    }

    @Test
    void aPartitionWithoutAStatusIsNotCaughtUp() {
        report(0, 200, 200, "");

        assertThat(summary.build().lag()).isEqualTo(-1);
        assertThat(summary.build().problems()).singleElement().asString().startsWith("1 of 2 partitions");
    }

    @Test
    void aCopyOfAnUnreachableSourceIsNotCaughtUp() {
        report(0, 200, 200, "Unreachable.");
        report(1, 200, 200, "Unreachable.");

        assertThat(summary.build().copiedPercent()).isEqualTo(-1);
        assertThat(summary.build().problems()).containsExactly("2 partitions: Unreachable.");
    }

    @Test
    void onlyAShrinkingLagHasAnEstimate() {
        assertThat(LinkReports.secondsLeft(1_100, 1_000, TimeUnit.SECONDS.toNanos(2)))
                .isEqualTo(20);
        assertThat(LinkReports.secondsLeft(1_000, 1_000, TimeUnit.SECONDS.toNanos(2)))
                .isEqualTo(-1);
    }
}
