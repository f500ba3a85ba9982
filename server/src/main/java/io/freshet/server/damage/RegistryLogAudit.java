// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.RegistryView;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * Verifies the schema registry's log, and replaces lost commits from the quorum's state. The replacements have the changes that the intact
 * commits do not explain, so a replay ends in the same state. Used once, by one thread.
 */
final class RegistryLogAudit {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int READS_AT_ONCE = 16;
    private static final int PAGE = 100;
    private static final String FILLER = "filler/";

    private final ObjectStore store;
    private final RegistryView state;
    private final NavigableSet<Long> lost = new TreeSet<>();
    private final Map<String, LastChange> replayed = new HashMap<>();

    /** The last intact change of a key, and whether the key still has its value. */
    private record LastChange(String key, long revision, boolean isCurrent) {}

    RegistryLogAudit(ObjectStore store, RegistryView state) {
        this.store = store;
        this.state = state;
    }

    /** Returns the keys of the missing and damaged objects. */
    List<String> verify() {
        Deque<CompletableFuture<Optional<RegistryCommit>>> reads = new ArrayDeque<>();
        for (long next = 1; next <= state.revision(); next++) {
            long revision = next;
            while (reads.size() < READS_AT_ONCE && revision + reads.size() <= state.revision()) {
                reads.add(read(revision + reads.size()));
            }
            Waiting.on("the read of the schema registry's log", TIMEOUT, reads.remove())
                    .ifPresentOrElse(this::replay, () -> lost.add(revision));
        }
        return lost.stream().map(RegistryObjects::key).toList();
    }

    private CompletableFuture<Optional<RegistryCommit>> read(long revision) {
        return new ObjectMirrorStore(store)
                .read(RegistryObjects.key(revision))
                .thenApply(bytes -> Optional.of(RegistryObjects.decode(
                        revision, ByteBuffer.wrap(bytes, 0, RegistryObjects.checkedSize(revision, bytes.length)))))
                .exceptionally(error -> {
                    MetadataAudit.requireDamage(FreshetException.of(error));
                    return Optional.empty();
                });
    }

    private void replay(RegistryCommit commit) {
        for (Change change : commit.changes()) {
            replayed.put(
                    change.key(),
                    new LastChange(
                            change.key(), commit.revision(), Objects.equals(change.value(), state.get(change.key()))));
        }
    }

    /** Writes the oldest first, so that after an interruption, the newest can still take any change. */
    void replaceLost() {
        Deque<String> keys = unexplainedKeys();
        NavigableMap<Long, List<String>> assigned = new TreeMap<>();
        for (long revision : lost.descendingSet()) {
            List<String> taken = new ArrayList<>();
            int room = RegistryStore.MAX_COMMIT_BYTES - FILLER.length() - Integer.SIZE;
            while (!keys.isEmpty() && taken.size() < RegistryCommit.MAX_CHANGES - 1) {
                String key = keys.element();
                room -= Utils.utf8Length(key + Objects.requireNonNullElse(state.get(key), ""));
                if (room < 0 || Objects.requireNonNull(replayed.get(key)).revision > revision) {
                    break;
                }
                taken.add(keys.remove());
            }
            assigned.put(revision, taken);
        }
        if (!keys.isEmpty()) {
            throw RegistryObjects.corrupt(lost.last(), "cannot be written again from the metadata");
        }
        assigned.forEach((revision, taken) -> Waiting.on(
                "the repair of the schema registry's log",
                TIMEOUT,
                store.put(
                        RegistryObjects.key(revision), List.of(RegistryObjects.encode(replacement(revision, taken))))));
    }

    /** The keys whose last change is lost, in descending order of their last intact change, which a replacement must follow. */
    private Deque<String> unexplainedKeys() {
        List<RegistryStore.Entry> page = state.scan("", "", PAGE);
        while (!page.isEmpty()) {
            page.forEach(entry -> replayed.putIfAbsent(entry.key(), new LastChange(entry.key(), 0, false)));
            page = state.scan("", page.get(page.size() - 1).key(), PAGE);
        }
        return replayed.values().stream()
                .filter(last -> !last.isCurrent)
                .sorted(Comparator.comparingLong(LastChange::revision)
                        .reversed()
                        .thenComparing(LastChange::key))
                .map(LastChange::key)
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** The next commit contains the checksum of the lost one. The replacement gets it by deleting a suitable key that never exists. */
    private RegistryCommit replacement(long revision, List<String> keys) {
        List<Change> changes =
                keys.stream().map(key -> new Change(key, state.get(key))).toList();
        IntFunction<RegistryCommit> filled = bits -> {
            String digits = Long.toBinaryString((1L << Integer.SIZE) | Integer.toUnsignedLong(bits))
                    .substring(1);
            return new RegistryCommit(
                    revision,
                    state.checksum(revision - 1),
                    Stream.concat(changes.stream(), Stream.of(new Change(FILLER + digits, null)))
                            .toList());
        };
        return filled.apply(solve(bits -> filled.apply(bits).checksum(), state.checksum(revision)));
    }

    /** Inverts a CRC, which is affine in the bits of its input, by Gaussian elimination. A row has the output in its high half. */
    private static int solve(IntUnaryOperator crc, int wanted) {
        int base = crc.applyAsInt(0);
        long[] pivots = new long[Integer.SIZE];
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            long row = reduce(pivots, ((long) (crc.applyAsInt(1 << bit) ^ base) << Integer.SIZE) | (1L << bit));
            pivots[Long.numberOfLeadingZeros(row)] = row;
        }
        return (int) reduce(pivots, (long) (wanted ^ base) << Integer.SIZE);
    }

    private static long reduce(long[] pivots, long row) {
        long reduced = row;
        for (int i = 0; i < pivots.length; i++) {
            reduced ^= (reduced << i) < 0 ? pivots[i] : 0;
        }
        return reduced;
    }
}
