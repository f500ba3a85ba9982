// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.stream.WalState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A quorum that records stamps at once. */
public final class MemoryStamps implements ReplicaStamper.Quorum {
    public boolean isEnabled = true;
    int reports;

    private final Map<String, Long> counters = new HashMap<>();
    private final Supplier<List<WalState>> wals;

    public MemoryStamps(Supplier<List<WalState>> wals) {
        this.wals = wals;
    }

    @Override
    public boolean hasStamps() {
        return isEnabled;
    }

    @Override
    public CompletableFuture<Void> caughtUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<WalState> wals() {
        return wals.get();
    }

    @Override
    public long recorded(String diskId) {
        return counters.getOrDefault(diskId, 0L);
    }

    @Override
    public CompletableFuture<Void> record(String diskId, long counter) {
        reports++;
        counters.merge(diskId, counter, Math::max);
        return CompletableFuture.completedFuture(null);
    }
}
