// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a disk still has the slots of its earlier marks, and keeps the evidence in its {@link Stamp}. A mark that is removed from
 * the intact ones never returns, and the removal is synced before any file is reused. Blocks; used by one thread at a time.
 */
final class DiskHistory {
    private static final Logger LOG = LoggerFactory.getLogger(DiskHistory.class);

    private final ReplicaDisk disk;
    private final String mark;
    private final Supplier<Map<String, Integer>> neededFiles;
    private final Set<String> intactMarks = new HashSet<>();
    private final Set<String> damagedMarks = new HashSet<>();

    private Stamp written = Stamp.NONE;
    private long counter;
    /** Whether the marks have changed since the last write, or that write has failed. */
    private boolean isStale = true;

    private boolean hasNewSlots;
    private boolean isCompared;
    private boolean isRolledBack;

    /** @param neededFiles the number of synced slots in each file that has a needed one */
    DiskHistory(ReplicaDisk disk, String mark, Supplier<Map<String, Integer>> neededFiles) {
        this.disk = disk;
        this.mark = mark;
        this.neededFiles = neededFiles;
    }

    /**
     * @param slotCounts the number of valid slots at the start of each file
     * @param damagedFiles those that show their damage themselves
     */
    void recover(Map<String, Integer> slotCounts, Set<String> damagedFiles) throws IOException {
        written = Stamp.read(disk);
        counter = written.counter();
        intactMarks.addAll(written.intactMarks());
        intactMarks.add(mark);
        damagedFiles.forEach(this::damaged);
        written.slotCounts().forEach((name, count) -> {
            if (slotCounts.getOrDefault(name, 0) < count && !damagedFiles.contains(name)) {
                damaged(name);
            }
        });
    }

    private void damaged(String file) {
        LOG.warn(
                "File {} of the WAL replica {} is damaged or missing. Other nodes have its records; check the disk",
                file,
                disk);
        damagedMarks.add(SlotFile.markOf(file));
        intactMarks.remove(SlotFile.markOf(file));
    }

    /** Of an earlier mark of this disk. */
    Replica.Standing standing(String earlier) {
        if (isRolledBack || damagedMarks.contains(earlier)) {
            return Replica.Standing.LOST;
        }
        return isCompared && intactMarks.contains(earlier) ? Replica.Standing.VERIFIED : Replica.Standing.RESTARTED;
    }

    boolean isCompared() {
        return isCompared;
    }

    /**
     * @param recorded the quorum's counter for this disk, read after this incarnation began
     * @param usedMarks those of all WALs
     */
    void compare(long recorded, Set<String> usedMarks) {
        isRolledBack = recorded > counter;
        if (isRolledBack) {
            LOG.warn(
                    "The WAL replica {} has stamp {}, but the quorum has recorded {}, so the disk was restored from a snapshot or"
                            + " has lost synced writes. Takeovers use other nodes for its earlier records; check the disk",
                    disk,
                    counter,
                    recorded);
            counter = recorded;
        }
        // Without a recorded counter, the disk could be a snapshot of any age.
        if (isRolledBack || recorded == 0) {
            intactMarks.clear();
            isStale = true;
        }
        intactMarks.retainAll(usedMarks);
        intactMarks.add(mark);
        isCompared = true;
    }

    void slotsAdded() {
        hasNewSlots = true;
    }

    boolean isReportDue(long recorded) {
        return hasNewSlots || recorded == 0 || recorded < counter;
    }

    /** Returns the counter to report. Call it only after {@link #compare}, or a rolled-back disk could catch up with the quorum. */
    long advance() throws IOException {
        counter++;
        write();
        hasNewSlots = false;
        return counter;
    }

    /** Call it before a file without needed slots is reused or deleted. */
    void release(String file) throws IOException {
        isStale |= written.slotCounts().containsKey(file);
        flush();
    }

    void flush() throws IOException {
        if (isStale) {
            write();
        }
    }

    void write() throws IOException {
        isStale = true;
        Stamp next = new Stamp(written.sequence() + 1, counter, Set.copyOf(intactMarks), neededFiles.get());
        next.write(disk);
        written = next;
        isStale = false;
    }
}
