// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalNamesTest {
    /** Otherwise, the controller would look for the topic's records in the block WAL. */
    @Test
    void aReplicatedTopicUsesTheExpressLaneAndFailsOver() {
        assertThat(WalLanes.effective(List.of("block", "express"), "replicated"))
                .isEqualTo("express");
        assertThat(WalLanes.effective(List.of("block", "s3"), "replicated")).isEqualTo("block");
        assertThat(WalLanes.isShared("replicated")).isTrue();
    }

    @Test
    void thePlacementDeterminesTheNameInMessages() {
        assertThat(describe(WalStore.replica(1, "m"))).isEqualTo("replicated WAL of broker 1 epoch 17");
        assertThat(describe(new WalStore("s3://a", "m"))).isEqualTo("express WAL of broker 1 epoch 17");
    }

    private static String describe(WalStore store) {
        WalPlacement placement = new WalPlacement(1, Collections.nCopies(3, store));
        return new WalState(1, WalEpochs.express(17), 0, WalState.NOT_SEALED, placement).describe();
    }
}
