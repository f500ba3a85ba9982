// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.Entry;
import io.freshet.common.registry.RegistryStore.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The shared state of a test's registry. Each node sees it only up to its last catch-up or commit, the maximum lag that a store may have. */
final class MemoryStore {
    final AtomicInteger conflicts = new AtomicInteger();
    final AtomicInteger entriesRead = new AtomicInteger();
    final AtomicInteger openViews = new AtomicInteger();
    private Snapshot latest = new Snapshot(
            0,
            new TreeMap<>(Comparator.comparing(
                    (String key) -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned)));

    record Snapshot(long revision, TreeMap<String, String> entries) {}

    synchronized Snapshot latest() {
        return latest;
    }

    synchronized boolean apply(long revision, List<Change> changes) {
        if (revision != latest.revision()) {
            conflicts.incrementAndGet();
            return false;
        }
        TreeMap<String, String> entries = new TreeMap<>(latest.entries());
        long sizeBytes = 0;
        for (Change change : changes) {
            int keyBytes = change.key().getBytes(StandardCharsets.UTF_8).length;
            assertThat(keyBytes).isLessThanOrEqualTo(RegistryStore.MAX_KEY_BYTES);
            String value = change.value();
            sizeBytes += keyBytes + (value == null ? 0 : value.getBytes(StandardCharsets.UTF_8).length);
            entries.compute(change.key(), (key, before) -> value);
        }
        assertThat(sizeBytes).isLessThanOrEqualTo(RegistryStore.MAX_COMMIT_BYTES);
        latest = new Snapshot(revision + 1, entries);
        return true;
    }

    final class Node implements RegistryStore {
        final AtomicInteger commits = new AtomicInteger();

        /** A catch-up waits for it. */
        volatile CompletableFuture<Void> catchUpGate = CompletableFuture.completedFuture(null);

        /** A commit takes effect at once, but its result waits for it. */
        volatile CompletableFuture<Void> commitGate = CompletableFuture.completedFuture(null);

        private volatile Snapshot applied = latest();

        private synchronized void advance() {
            applied = latest();
        }

        @Override
        public CompletableFuture<Void> catchUp() {
            return catchUpGate.thenRun(this::advance);
        }

        @Override
        public CompletableFuture<Boolean> commit(long revision, List<Change> changes) {
            CompletableFuture<Void> gate = commitGate;
            boolean isApplied = apply(revision, changes);
            advance();
            commits.incrementAndGet();
            return gate.thenApply(open -> isApplied);
        }

        @Override
        public View view() {
            openViews.incrementAndGet();
            return new SnapshotView(applied);
        }
    }

    private final class SnapshotView implements View {
        private final Snapshot snapshot;

        SnapshotView(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public long revision() {
            return snapshot.revision();
        }

        @Override
        public @Nullable String get(String key) {
            entriesRead.incrementAndGet();
            return snapshot.entries().get(key);
        }

        @Override
        public List<Entry> scan(String prefix, String after, int limit) {
            List<Entry> entries = new ArrayList<>();
            for (var entry : snapshot.entries()
                    .tailMap(after.isEmpty() ? prefix : after, after.isEmpty())
                    .entrySet()) {
                if (entries.size() == limit || !entry.getKey().startsWith(prefix)) {
                    break;
                }
                entries.add(new Entry(entry.getKey(), entry.getValue()));
            }
            entriesRead.addAndGet(entries.size());
            return entries;
        }

        @Override
        public void close() {
            openViews.decrementAndGet();
        }
    }
}
