// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.RegistryView;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.server.quorum.ObjectMirrorStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryLogAuditTest {
    private static final int REVISIONS = 40;

    private final NavigableMap<String, String> entries = new TreeMap<>();
    private final List<Integer> checksums = new ArrayList<>(List.of(0));

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 20})
    void theRepairedLogHasTheSameChecksumsAndResult(int everyNthIsLost) {
        Random random = new Random(everyNthIsLost);
        try (Threads.SchedulerThread scheduler = Threads.scheduler("test");
                ObjectStore store = ObjectStores.over(
                        new MemoryDriver("bucket", Clock.system()),
                        RetryPolicy.NONE,
                        new SimpleMeterRegistry(),
                        Clock.system(),
                        scheduler,
                        Randomness.secure())) {
            for (int revision = 1; revision <= REVISIONS; revision++) {
                // The values exceed one commit.
                Change change = new Change(
                        "key-" + random.nextInt(30), random.nextInt(4) == 0 ? null : revision + "x".repeat(300_000));
                RegistryCommit commit = new RegistryCommit(revision, checksums.get(revision - 1), List.of(change));
                apply(commit, entries);
                checksums.add(commit.checksum());
                ByteBuffer bytes = RegistryObjects.encode(commit);
                if (revision % everyNthIsLost != 0) {
                    store.put(RegistryObjects.key(revision), List.of(bytes)).join();
                } else if (random.nextBoolean()) {
                    store.put(RegistryObjects.key(revision), List.of(bytes.limit(random.nextInt(30))))
                            .join();
                }
            }

            RegistryLogAudit audit = new RegistryLogAudit(store, new State());
            assertThat(audit.verify()).hasSize(REVISIONS / everyNthIsLost);
            audit.replaceLost();

            Map<String, String> replayed = new TreeMap<>();
            for (int revision = 1; revision <= REVISIONS; revision++) {
                RegistryCommit commit = RegistryObjects.decode(
                        revision,
                        ByteBuffer.wrap(new ObjectMirrorStore(store)
                                .read(RegistryObjects.key(revision))
                                .join()));
                RegistryCommit.validate(commit.changes());
                assertThat(commit.parentChecksum()).isEqualTo(checksums.get(revision - 1));
                assertThat(commit.checksum()).isEqualTo(checksums.get(revision));
                apply(commit, replayed);
            }
            assertThat(replayed).isEqualTo(entries);
        }
    }

    private static void apply(RegistryCommit commit, Map<String, String> state) {
        commit.changes().forEach(change -> state.compute(change.key(), (key, old) -> change.value()));
    }

    private final class State implements RegistryView {
        @Override
        public long revision() {
            return REVISIONS;
        }

        @Override
        public int checksum() {
            return checksum(REVISIONS);
        }

        @Override
        public int checksum(long revision) {
            return checksums.get((int) revision);
        }

        @Override
        public @Nullable String get(String key) {
            return entries.get(key);
        }

        @Override
        public List<RegistryStore.Entry> scan(String prefix, String after, int limit) {
            return entries.tailMap(after, false).entrySet().stream()
                    .limit(limit)
                    .map(entry -> new RegistryStore.Entry(entry.getKey(), entry.getValue()))
                    .toList();
        }

        @Override
        public void close() {}
    }
}
