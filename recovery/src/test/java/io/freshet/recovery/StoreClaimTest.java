// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.recovery.StoreClaim.Outcome;
import io.freshet.recovery.StoreClaim.Request;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreClaimTest {
    @TempDir
    Path directory;

    private static StoreClaim claim(OpenStore store, String owner, @Nullable String from, @Nullable Long acceptLoss) {
        return StoreClaim.prepare(store, new Request(owner, from, acceptLoss));
    }

    @Test
    void aStoreWithoutAnOwnerRequiresAcceptLoss() {
        try (OpenStore store = OpenStore.open(directory.toUri().toString())) {
            assertThat(claim(store, "a", "b", null).apply()).isEqualTo(Outcome.NEEDS_ACCEPT_LOSS);
            assertThat(claim(store, "a", null, null).oldOwner()).isEmpty();
            assertThat(claim(store, "a", null, 0L).apply()).isEqualTo(Outcome.CHANGED);
            assertThat(claim(store, "a", null, null).apply()).isEqualTo(Outcome.UNCHANGED);
        }
    }

    @Test
    void anotherClustersStoreRequiresItsId() {
        try (OpenStore store = OpenStore.open(directory.toUri().toString())) {
            claim(store, "a", null, 7L).apply();
            assertThat(claim(store, "b", null, 0L).apply()).isEqualTo(Outcome.NEEDS_FROM);
            assertThat(claim(store, "b", "c", null).apply()).isEqualTo(Outcome.NEEDS_FROM);
            assertThat(claim(store, "a", null, 3L).lossAcceptedTo()).isEqualTo(7);

            assertThat(claim(store, "b", "a", null).apply()).isEqualTo(Outcome.CHANGED);
            assertThat(claim(store, "b", null, null).oldOwner()).contains("b");
            assertThat(claim(store, "b", null, null).lossAcceptedTo()).isZero();
        }
    }
}
