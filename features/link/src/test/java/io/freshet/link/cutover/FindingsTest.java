// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.copy.CopyStatus;
import io.freshet.link.digest.Comparison;
import io.freshet.link.forward.WriteStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private static final TopicPartition A = FakeClusters.A;

    /** The copy ends at 10, and the source at 15. */
    private static LeaderReports reports(long lagMs, long directWriteAgoMs, long observedForMs) {
        CopyStatus copy =
                new CopyStatus("a", 0, 0, 0, CopyStatus.State.COPYING, 0, 10, 10, 15, 2_500, 2_000_000, lagMs, "", "");
        WriteStatus write = new WriteStatus("a", 0, 0, 0, false, false, 12, 10, directWriteAgoMs, observedForMs, "");
        return new LeaderReports(Set.of(A), Map.of(A, copy), Map.of(A, write));
    }

    @Test
    void theSourceIsQuietOnlyIfACurrentCopyWasWatchedLongEnough() {
        assertThat(reports(0, 60_000, 90_000).directWriters(60_000)).isEmpty();
        assertThat(reports(0, 59_000, 90_000).directWriters(60_000))
                .singleElement()
                .asString()
                .contains("directly 59.0 s ago");
        assertThat(reports(0, -1, 5_000).directWriters(60_000))
                .singleElement()
                .asString()
                .contains("only 5.0 s");
        assertThat(reports(1_000, -1, 90_000).directWriters(60_000))
                .singleElement()
                .asString()
                .contains("cannot be detected");
    }

    @Test
    void aSilentLeaderOrALaggingCopyIsAFinding() {
        LeaderReports silent = new LeaderReports(Set.of(A), Map.of(), Map.of());
        assertThat(List.of(
                        silent.copying(),
                        silent.directWriters(0),
                        silent.tooFastToFeed(1),
                        reports(1_000, -1, 0).copying()))
                .allSatisfy(findings -> assertThat(findings).hasSize(1));
        assertThat(silent.losses().get(0)).contains("unknown");
        assertThat(reports(999, -1, 0).copying()).isEmpty();
    }

    @Test
    void theFeedsThroughputDependsOnTheRoundTrip() {
        assertThat(reports(0, -1, 0).tooFastToFeed(1_000_000)).isEmpty();
        assertThat(reports(0, -1, 0).tooFastToFeed(10_000_000)).hasSize(1);
    }

    @Test
    void onlyADifferenceIsAReasonToDeleteTheCopy() {
        assertThat(LiveChecks.content(List.of(new Comparison("a", 0, 0, -1, "Not compared: Cannot connect"))))
                .containsExactly("a-0: Not compared: Cannot connect. Retry.");
        assertThat(LiveChecks.content(List.of(new Comparison("a", 0, 0, 0, "The record at offset 0 differs"))))
                .singleElement()
                .asString()
                .contains("delete the topic");
    }

    @Test
    void aChangelogBelongsToTheLongestMatchingGroup() {
        assertThat(Changelogs.byGroup(
                        List.of(
                                "shop-by-day-changelog",
                                "shop-v2-counts-changelog",
                                "shopping-a-changelog",
                                "shop-changelog",
                                "-changelog"),
                        Set.of("shop", "shop-v2")))
                .isEqualTo(Map.of(
                        "shop", List.of("shop-by-day-changelog"), "shop-v2", List.of("shop-v2-counts-changelog")));
    }

    @Test
    void lossesListTheAgeAndTheAcknowledgedWrites() {
        assertThat(String.join("\n", reports(0, -1, 0).losses()))
                .containsSubsequence("2.5 s old", "Offsets 10 to 11 of a-0", "acknowledged", "Offsets 10 to 14");
    }
}
