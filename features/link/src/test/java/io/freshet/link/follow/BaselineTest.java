// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaselineTest {
    /** At the last comparison, the source had 100 and this cluster 500. */
    @ParameterizedTest
    @CsvSource({
        "the group has moved,                      false, 100, 500, false",
        "it was rewound here,                      false, 100,  20, false",
        "it has moved back,                        false, 900, 500, true",
        "it was rewound at the source,             false,  20, 500, true",
        "both changed and the source is lower,     false, 150, 600, true",
        "both changed and this cluster is lower,   false, 150,  20, false",
        "the source's offset is not committed yet, true,  100, 500, true",
        "a member has committed since,             true,  100, 120, false"
    })
    void findsTheClusterWithThePosition(
            String history, boolean isPending, long source, long here, boolean prefersSource) {
        Baseline stored = Baseline.decode(
                Baseline.of(100, new OffsetAndMetadata(500), isPending).encode());
        assertThat(stored.prefersSource(source, new OffsetAndMetadata(here)))
                .as(history)
                .isEqualTo(prefersSource);
    }

    @Test
    void aMemberThatReachesTheOutdatedOffsetAgainIsNotRewound() {
        assertThat(Baseline.of(100, new OffsetAndMetadata(500), true)
                        .prefersSource(100, new OffsetAndMetadata(500, Optional.of(0), "")))
                .isFalse();
    }

    @Test
    void baselinesHaveTheCoordinatorOfTheirGroup() {
        assertThat(new Group("orders", true).baselines().name()).hasSameHashCodeAs("orders");
    }
}
