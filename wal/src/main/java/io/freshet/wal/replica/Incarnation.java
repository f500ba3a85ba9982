// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The memory of a replica: its index and its fences. Neither is stored. The index is recovered from the files, and a fence need not outlive
 * the mark, because the next incarnation rejects all puts under that mark. Blocks; used by one thread at a time.
 */
final class Incarnation {
    private static final String MARK_FILE = "mark";
    private static final int DISK_ID_BYTES = 16;

    private final LocalReplica.Parts parts;
    private final String diskId;
    private final String mark;
    private final SlotFiles files;
    private final Map<Replica.Key, Wal> wals = new LinkedHashMap<>();
    private final Set<Replica.Key> fenced = ConcurrentHashMap.newKeySet();

    /** When each earlier mark got its first fence. The takeovers that follow a restart thus wait for absent nodes together, not in turn. */
    private final Map<String, Long> earlierMarksFencedAtNs = new HashMap<>();

    private static final class Wal {
        private final NavigableMap<Long, SlotFile.Location> slots = new TreeMap<>();
        private long fencedAtNs;
    }

    private Incarnation(LocalReplica.Parts parts, String diskId) {
        this.parts = parts;
        this.diskId = diskId;
        this.mark = diskId + "." + randomId(parts);
        this.files = new SlotFiles(parts, mark);
    }

    static Incarnation recover(LocalReplica.Parts parts) throws IOException {
        Incarnation opened = new Incarnation(parts, diskId(parts));
        try {
            opened.files.recover(opened::index);
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    static boolean hasUsed(ReplicaDisk disk) {
        return disk.exists(MARK_FILE);
    }

    private static String diskId(LocalReplica.Parts parts) throws IOException {
        try (ReplicaDisk.File file = parts.disk().open(MARK_FILE)) {
            String id = StandardCharsets.US_ASCII
                    .decode(file.read(0, DISK_ID_BYTES))
                    .toString();
            if (id.length() < DISK_ID_BYTES || !id.chars().allMatch(HexFormat::isHexDigit)) {
                id = randomId(parts);
                file.write(0, List.of(StandardCharsets.US_ASCII.encode(id)));
            }
            file.sync();
            return id;
        }
    }

    private static String randomId(LocalReplica.Parts parts) {
        return HexFormat.of().toHexDigits(parts.randomness().nextLong());
    }

    String mark() {
        return mark;
    }

    String diskId() {
        return diskId;
    }

    DiskHistory history() {
        return files.history();
    }

    SlotFiles files() {
        return files;
    }

    boolean hasLostFiles() {
        return !hasUsed(parts.disk()) || files.isActiveDeleted();
    }

    /** Any thread may call it. */
    void requireWritable(Replica.Key key) {
        if (!key.mark().equals(mark)) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "The node has restarted, and is used again after the next upload");
        }
        if (fenced.contains(key)) {
            throw new FreshetException(ErrorKind.FENCED, "The WAL has been taken over");
        }
    }

    void append(List<SlotFile.Slot> group) throws IOException {
        files.append(group, this::index);
    }

    void copy(SlotFile.Slot slot) throws IOException {
        files.appendUnder(slot.wal().mark(), slot, (key, number, location) -> {
            Optional.ofNullable(wal(key).slots.remove(number)).ifPresent(earlier -> files.count(earlier.file(), -1));
            index(key, number, location);
        });
    }

    private void index(Replica.Key key, long number, SlotFile.Location location) {
        if (wal(key).slots.putIfAbsent(number, location) == null) {
            files.count(location.file(), 1);
        }
    }

    private Wal wal(Replica.Key key) {
        return wals.computeIfAbsent(key, unknown -> new Wal());
    }

    Replica.Contents list(Replica.Key key, boolean fences) {
        Wal wal = wal(key);
        long nowNs = parts.clock().nanoTime();
        if (!fenced.contains(key)) {
            wal.fencedAtNs = nowNs;
        }
        if (fences && fenced.add(key) && !key.mark().equals(mark)) {
            wal.fencedAtNs = earlierMarksFencedAtNs.computeIfAbsent(key.mark(), first -> nowNs);
        }
        Map<Long, Long> sizes = new HashMap<>();
        wal.slots.forEach((number, location) -> sizes.put(number, (long) location.sizeBytes()));
        return new Replica.Contents(standing(key.mark()), sizes, TimeUnit.NANOSECONDS.toMillis(nowNs - wal.fencedAtNs));
    }

    private Replica.Standing standing(String recorded) {
        if (recorded.equals(mark)) {
            return Replica.Standing.CURRENT;
        }
        return recorded.startsWith(diskId) ? history().standing(recorded) : Replica.Standing.LOST;
    }

    ByteBuffer read(Replica.Key key, long number) throws IOException {
        SlotFile.Location location = wal(key).slots.get(number);
        if (location == null) {
            throw new FreshetException(ErrorKind.MISSING, "The slot does not exist");
        }
        return files.read(location);
    }

    Map<Replica.Key, Long> firstSlots() {
        Map<Replica.Key, Long> first = new LinkedHashMap<>();
        wals.forEach((key, wal) -> first.put(key, wal.slots.isEmpty() ? Long.MAX_VALUE : wal.slots.firstKey()));
        return first;
    }

    void trim(Replica.Key key, long startSlot) {
        Map<Long, SlotFile.Location> trimmed = wal(key).slots.headMap(startSlot);
        trimmed.values().forEach(location -> files.count(location.file(), -1));
        trimmed.clear();
    }

    /** Also discards the fence. */
    void retire(Replica.Key key) {
        trim(key, Long.MAX_VALUE);
        wals.remove(key);
        fenced.remove(key);
    }

    void close() {
        files.close();
    }
}
