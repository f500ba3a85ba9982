// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.ObjectCopier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Checks a bounded part of the backup in each round, and copies what it lacks again. Used by one thread. */
final class TargetAudit {
    /** These limits apply to data objects and to all others separately, so that the metadata is read often. */
    private static final int OBJECTS_PER_ROUND = 25;

    private static final long MIN_BYTES_PER_ROUND = 1 << 20;
    private static final long MAX_BYTES_PER_ROUND = 32 << 20;
    private static final long ROUNDS_PER_PASS = Duration.ofDays(30).toMinutes();

    /** The first round does the work of this many, because it is the only one without {@code --follow}. */
    private static final int FIRST_ROUNDS = 20;

    private final StoredObjects stored;
    private final Cursor data;
    private final Cursor others;
    private Iterator<String> retries = Collections.emptyIterator();
    private int rounds = FIRST_ROUNDS;

    /** @param seed selects the first objects, so that short-lived processes read different ones */
    TargetAudit(StoredObjects stored, long seed) {
        this.stored = stored;
        this.data = new Cursor(seed);
        this.others = new Cursor(seed);
    }

    /** Reads the next objects. */
    void read(KeySet needed) {
        KeySet held = needed.intersection(stored.present());
        List<String> keys = new ArrayList<>();
        Set<String> names = held.names();
        keys.addAll(others.next(held, names.size(), skipped -> names.stream().skip(skipped)));
        keys.addAll(data.next(
                held, held.size() - names.size(), skipped -> held.ids(skipped).mapToObj(ObjectKeys::dataKey)));
        rounds = 1;
        if (stored.verify(keys)) {
            stored.listAll();
        }
    }

    /** Tries to copy the next damaged objects. The round itself copies all those that are live. */
    void repair(KeySet damaged, ObjectCopier copier) {
        if (!retries.hasNext()) {
            retries = damaged.keys().iterator();
        }
        List<String> keys = new ArrayList<>();
        while (retries.hasNext() && keys.size() < OBJECTS_PER_ROUND) {
            String key = retries.next();
            if (damaged.contains(key) && !key.startsWith(BackupPoints.ROOT)) {
                keys.add(key);
            }
        }
        stored.copy(copier, keys);
    }

    /** Passes over the objects that existed at the beginning of the pass. */
    private final class Cursor {
        private Iterator<String> remaining = Collections.emptyIterator();
        private long seed;

        /** Negative after an object that exceeded the limit. */
        private long creditBytes;

        Cursor(long seed) {
            this.seed = seed;
        }

        /** @param objects returns {@code count} keys, less the given number of first ones */
        List<String> next(KeySet held, long count, LongFunction<Stream<String>> objects) {
            if (!remaining.hasNext() && count > 0) {
                long start = Math.floorMod(seed, count);
                remaining = Stream.concat(objects.apply(start), objects.apply(0).limit(start))
                        .iterator();
                seed = 0;
            }
            long bytes =
                    Math.max(MIN_BYTES_PER_ROUND, Math.min(MAX_BYTES_PER_ROUND, stored.totalBytes() / ROUNDS_PER_PASS));
            creditBytes = Math.min(0, creditBytes) + rounds * bytes;
            List<String> keys = new ArrayList<>();
            while (remaining.hasNext() && creditBytes > 0 && keys.size() < rounds * OBJECTS_PER_ROUND) {
                String key = remaining.next();
                if (held.contains(key)) {
                    keys.add(key);
                    creditBytes -= stored.sizeBytes(key);
                }
            }
            return keys;
        }
    }
}
