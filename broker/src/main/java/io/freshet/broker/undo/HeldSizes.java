// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.partition.Partition;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Determines the {@link Lowered#heldBytes} of a leader's partitions. */
final class HeldSizes {

    private static final int MAX_MARKS_PER_REPORT = 500;

    private HeldSizes() {}

    /** The marks that lack sizes, each with only the new sizes. */
    static List<Lowered> unreported(UndoState undo, Collection<Partition> led) {
        Map<String, Lowered> reports = new TreeMap<>();
        for (Partition partition : led) {
            int index = partition.id().partition();
            for (Lowered mark : undo.marks(partition.id().topicId())) {
                if (mark.heldBytes().containsKey(index) || partition.isFailed()) {
                    continue;
                }
                long heldBytes = partition.stream().sizeBytes();
                // A partition that was closed meanwhile has dropped its tail.
                if (!partition.isFailed()) {
                    reports.computeIfAbsent(
                                    mark.subject(), subject -> new Lowered(subject, mark.untilMs(), new TreeMap<>()))
                            .heldBytes()
                            .put(index, heldBytes);
                }
            }
        }
        return reports.values().stream().limit(MAX_MARKS_PER_REPORT).toList();
    }
}
