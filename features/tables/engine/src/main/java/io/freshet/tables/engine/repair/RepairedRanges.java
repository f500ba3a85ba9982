// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of a repair, by ranges of keys. When the publisher changes a key before the repair commits, only its range is written again.
 * Used by one thread.
 */
final class RepairedRanges {
    /** Precedes all keys. */
    private static final byte[] FIRST = {0};

    private final KeySpill spill;
    private final String topic;
    private final String filesId;
    /** By their first keys. */
    private final NavigableMap<byte[], RepairedKeys> ranges = new TreeMap<>(Arrays::compareUnsigned);

    private final NavigableSet<byte[]> outdated = new TreeSet<>(Arrays::compareUnsigned);
    private int written;

    RepairedRanges(KeySpill spill, String topic, String filesId) {
        this.spill = spill;
        this.topic = topic;
        this.filesId = filesId;
        outdated.add(FIRST);
    }

    void outdate(byte[] key) {
        outdated.add(Objects.requireNonNullElse(ranges.floorKey(key), FIRST));
    }

    void outdateAll() {
        outdated.addAll(ranges.keySet());
    }

    /** Writes the outdated ranges; false if it was stopped. */
    boolean write(
            Function<KeySpill.@Nullable Row, KeyOutcome> outcomes,
            Supplier<RepairedKeys> files,
            BooleanSupplier isStopped) {
        byte[] afterAll = new byte[Byte.MAX_VALUE];
        Arrays.fill(afterAll, (byte) -1);
        while (!outdated.isEmpty() && !isStopped.getAsBoolean()) {
            byte[] start = Objects.requireNonNull(outdated.pollFirst());
            RepairedKeys old = ranges.remove(start);
            if (old != null) {
                old.discard();
            }
            Pass pass = new Pass(start, outcomes, files);
            boolean isComplete = spill.read(start, Objects.requireNonNullElse(ranges.higherKey(start), afterAll), pass);
            pass.finish(isComplete);
        }
        return outdated.isEmpty();
    }

    /** Writes the keys of a range until the memory is full; the rest becomes an outdated range of its own. */
    private final class Pass implements KeySpill.Reader {
        private final byte[] start;
        private final Function<KeySpill.@Nullable Row, KeyOutcome> outcomes;
        private final RepairedKeys keys;
        private byte[] key = FIRST;
        private @Nullable KeyOutcome outcome;

        Pass(byte[] start, Function<KeySpill.@Nullable Row, KeyOutcome> outcomes, Supplier<RepairedKeys> files) {
            this.start = start;
            this.outcomes = outcomes;
            keys = files.get();
        }

        @Override
        public boolean accept(byte[] next, KeySpill.@Nullable Row row, KeyEvent event) {
            if (outcome == null || !Arrays.equals(key, next)) {
                endKey();
                key = next;
                if (keys.isFull()) {
                    return false;
                }
                outcome = outcomes.apply(row);
            }
            outcome.add(event);
            return true;
        }

        private void endKey() {
            if (outcome != null) {
                keys.add(outcome, spill, topic);
                outcome = null;
            }
        }

        void finish(boolean isComplete) {
            endKey();
            keys.finish(filesId + "-" + written++);
            ranges.put(start, keys);
            if (!isComplete) {
                outdated.add(key);
            }
        }
    }

    Collection<RepairedKeys> all() {
        return ranges.values();
    }
}
