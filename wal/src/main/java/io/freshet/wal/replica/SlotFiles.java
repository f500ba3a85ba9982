// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a replica. A file without needed slots is reused, or deleted after a minute. Used by one thread at a time. */
final class SlotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SlotFiles.class);

    /** The metadata log is usually on the same disk, and a node stops if it cannot write that. */
    private static final long RESERVED_BYTES = 256L << 20;

    private static final long UNUSED_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long READERS_NS = TimeUnit.SECONDS.toNanos(10);

    private final LocalReplica.Parts parts;
    private final String mark;
    private final DiskHistory history;
    /** In the order in which they were written. */
    private final Map<SlotFile, Usage> files = new LinkedHashMap<>();
    /** The names of closed files that have to be deleted. */
    private final Queue<String> garbage = new ArrayDeque<>();

    private @Nullable SlotFile active;
    private long readAtNs;

    private static final class Usage {
        private int neededSlots;
        private long usedAtNs;
    }

    SlotFiles(LocalReplica.Parts parts, String mark) {
        this.parts = parts;
        this.mark = mark;
        this.history = new DiskHistory(parts.disk(), mark, () -> slotCounts(usage -> usage.neededSlots > 0));
        this.readAtNs = parts.clock().nanoTime() - READERS_NS;
    }

    DiskHistory history() {
        return history;
    }

    void recover(SlotFile.Visitor visitor) throws IOException {
        Set<String> damaged = new HashSet<>();
        for (String name : parts.disk().list()) {
            SlotFile file = SlotFile.open(parts.disk(), name).orElse(null);
            if (file != null && !add(file).recover(visitor)) {
                damaged.add(name);
            }
        }
        history.recover(slotCounts(usage -> true), damaged);
    }

    private Map<String, Integer> slotCounts(Predicate<Usage> isIncluded) {
        return files.entrySet().stream()
                .filter(file -> isIncluded.test(file.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toMap(SlotFile::name, SlotFile::slotCount));
    }

    private SlotFile add(SlotFile file) {
        files.put(file, new Usage());
        count(file, 0);
        return file;
    }

    /** Changes the number of needed slots in a file. */
    void count(SlotFile file, int slots) {
        Usage usage = Objects.requireNonNull(files.get(file));
        usage.neededSlots += slots;
        usage.usedAtNs = parts.clock().nanoTime();
    }

    void append(List<SlotFile.Slot> group, SlotFile.Visitor visitor) throws IOException {
        SlotFile file = active;
        active = null;
        if (file == null || file.endPosition() >= parts.fileBytes()) {
            file = next(mark);
        }
        file.append(group, parts.clock().nanoTime() - readAtNs < READERS_NS, visitor);
        active = file;
        if (!group.isEmpty()) {
            history.slotsAdded();
        }
    }

    /** The name of a file holds the mark of its slots, so a slot under an earlier mark gets a file of its own. */
    void appendUnder(String slotMark, SlotFile.Slot slot, SlotFile.Visitor visitor) throws IOException {
        if (slotMark.equals(mark)) {
            append(List.of(slot), visitor);
        } else {
            next(slotMark).append(List.of(slot), true, visitor);
        }
    }

    /** Zone readers read each slot just after it was written, so the next slots stay in the page cache. */
    ByteBuffer read(SlotFile.Location location) throws IOException {
        readAtNs = parts.clock().nanoTime();
        return location.read();
    }

    /** Reuses the newest free file, so that surplus files expire. */
    private SlotFile next(String mark) throws IOException {
        long salt = parts.randomness().nextLong();
        Optional<SlotFile> free = freeFor(0).reduce((older, newer) -> newer);
        if (free.isEmpty() && parts.disk().freeBytes() < RESERVED_BYTES) {
            throw new IOException("the disk has less than " + (RESERVED_BYTES >> 20) + " MiB of free space");
        }
        if (free.isPresent()) {
            history.release(free.get().name());
        }
        String name = SlotFile.name(mark, salt);
        try {
            if (free.isPresent()) {
                remove(free.get());
                parts.disk().rename(free.get().name(), name);
            }
            return add(new SlotFile(parts.disk(), mark, salt));
        } catch (IOException e) {
            if (parts.disk().exists(name)) {
                garbage.add(name);
            } else {
                free.ifPresent(file -> garbage.add(file.name()));
            }
            throw e;
        }
    }

    private Stream<SlotFile> freeFor(long durationNs) {
        long nowNs = parts.clock().nanoTime();
        return files.entrySet().stream()
                .filter(file -> file.getValue().neededSlots == 0 && nowNs - file.getValue().usedAtNs >= durationNs)
                .map(Map.Entry::getKey);
    }

    /** Deletes one file at most, because writes wait meanwhile. */
    void deleteUnused() {
        freeFor(UNUSED_NS).findFirst().ifPresent(unused -> {
            try {
                history.release(unused.name());
                remove(unused);
                garbage.add(unused.name());
            } catch (IOException e) {
                LOG.debug("Failed to write a stamp in {}; will retry", parts.disk(), e);
            }
        });
        String name = garbage.poll();
        if (name != null) {
            try {
                parts.disk().delete(name);
            } catch (IOException e) {
                LOG.debug("Failed to delete {} in {}; will retry", name, parts.disk(), e);
                garbage.add(name);
            }
        }
    }

    /** Whether the file that receives the next slots has disappeared, although it still accepts writes. */
    boolean isActiveDeleted() {
        return active != null && !parts.disk().exists(active.name());
    }

    private void remove(SlotFile file) {
        files.remove(file);
        active = file.equals(active) ? null : active;
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("Failed to close {} in {}: {}", file.name(), parts.disk(), e.toString());
        }
    }

    int size() {
        return files.size();
    }

    void close() {
        List.copyOf(files.keySet()).forEach(this::remove);
    }
}
