// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.reclaim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/**
 * Saves the ages of a sweep's suspects and the position of its listing in one small object, so that a restart does not start over.
 * Ages are durations, not times, and the time between two processes does not count. The object exists only while there are suspects
 * or a pass is in progress; one that is damaged counts as missing. Calls follow one another.
 */
final class SuspectAges {
    private static final String TITLE = "freshet-sweep 1";
    private static final String POSITION = ">";
    private static final long MAX_BYTES = 64L << 20;

    private final ObjectStore store;
    private final String key;
    private boolean mayExist = true;

    SuspectAges(ObjectStore store, String key) {
        this.store = store;
        this.key = key;
    }

    /**
     * A suspect as it was saved.
     *
     * @param modifiedAtMs the modification time by the store's clock, which distinguishes it from another object under the same key
     * @param ageMs how long it has been observed, which is a lower bound on its age
     */
    record Age(long modifiedAtMs, long ageMs) {}

    /**
     * What is saved.
     *
     * @param ages by key
     * @param position the last key that was listed; empty at the start of a pass
     */
    record State(Map<String, Age> ages, String position) {
        static final State NONE = new State(Map.of(), "");
    }

    /** {@link State#NONE} if nothing was saved, or what was saved is damaged. */
    CompletableFuture<State> load() {
        return store.stat(key).thenCompose(stat -> {
            mayExist = stat.isPresent();
            if (stat.isEmpty() || stat.get().sizeBytes() > MAX_BYTES) {
                return CompletableFuture.completedFuture(State.NONE);
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) stat.get().sizeBytes());
            return store.read(key, 0, bytes).handle((done, error) -> {
                if (error == null) {
                    return decode(StandardCharsets.UTF_8.decode(bytes.flip()).toString())
                            .orElse(State.NONE);
                }
                FreshetException cause = FreshetException.of(error);
                if (cause.kind() == ErrorKind.MISSING || cause.kind() == ErrorKind.CORRUPT) {
                    return State.NONE;
                }
                throw cause;
            });
        });
    }

    /** Replaces what was saved; nothing is left in the store for {@link State#NONE}. */
    CompletableFuture<Void> save(State state) {
        if (state.equals(State.NONE)) {
            return mayExist
                    ? store.delete(List.of(key))
                            .thenAccept(outcome -> mayExist = !outcome.failed().isEmpty())
                    : CompletableFuture.completedFuture(null);
        }
        mayExist = true;
        return store.put(key, List.of(ByteBuffer.wrap(encode(state).getBytes(StandardCharsets.UTF_8))));
    }

    static String encode(State state) {
        StringBuilder text = new StringBuilder(TITLE).append('\n');
        // Older versions skip a line without spaces. Only a foreign key can contain whitespace.
        if (state.position().matches("\\S+")) {
            text.append(POSITION).append(state.position()).append('\n');
        }
        new TreeMap<>(state.ages())
                .forEach((key, age) -> text.append(age.ageMs)
                        .append(' ')
                        .append(age.modifiedAtMs)
                        .append(' ')
                        .append(key)
                        .append('\n'));
        return text + crcOf(text.toString()) + "\n";
    }

    /** Empty if any byte is not as {@link #encode} wrote it. */
    static Optional<State> decode(String text) {
        int crcAt = text.lastIndexOf('\n', text.length() - 2) + 1;
        if (!text.startsWith(TITLE + "\n") || !text.substring(crcAt).equals(crcOf(text.substring(0, crcAt)) + "\n")) {
            return Optional.empty();
        }
        Map<String, Age> ages = new HashMap<>();
        String position = "";
        for (String line : text.substring(TITLE.length() + 1, crcAt).split("\n", -1)) {
            String[] fields = line.split(" ", 3);
            if (line.startsWith(POSITION)) {
                position = line.substring(POSITION.length());
            } else if (fields.length == 3) {
                ages.put(fields[2], new Age(Long.parseLong(fields[1]), Long.parseLong(fields[0])));
            }
        }
        return Optional.of(new State(ages, position));
    }

    private static String crcOf(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }
}
