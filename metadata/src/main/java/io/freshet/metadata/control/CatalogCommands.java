// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.ReplicaStamp;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.CatalogRecord;
import io.freshet.metadata.record.EntryRecord;
import io.freshet.metadata.record.LinkRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Compares and sets entries of the catalog of tables, or of cluster links: all of them, or none. Metadata thread. */
final class CatalogCommands {
    /** Every node keeps all entries in memory. */
    static final int MAX_ENTRIES = 100_000;

    static final int MAX_NAME_LENGTH = 1_000;
    static final int MAX_VALUE_LENGTH = 10_000;

    /** A link holds certificates. */
    static final int MAX_LINK_VALUE_LENGTH = 100_000;

    private static final Kind CATALOG =
            new Kind("table catalog", "drop unused tables", MAX_VALUE_LENGTH, CatalogRecord::new);
    private static final Kind LINKS =
            new Kind("link catalog", "link fewer topics", MAX_LINK_VALUE_LENGTH, LinkRecord::new);

    private record Kind(
            String name, String remedy, int maxValueLength, BiFunction<String, @Nullable String, EntryRecord> record) {}

    private CatalogCommands() {}

    /** Returns false and changes nothing if any entry differs from its expected value. */
    static Decision<Boolean> swap(Speculation state, List<EntryChange> changes) {
        FreshetVersion.require(state.image(), FreshetVersion.TABLES, "The table catalog");
        return swap(state.catalog(), changes, CATALOG);
    }

    static Decision<Boolean> swapStaged(Speculation state, List<EntryChange> changes) {
        FreshetVersion.require(state.image(), FreshetVersion.STAGED_OBJECTS, "Staging objects");
        return swap(state.catalog(), changes, CATALOG);
    }

    static Decision<Boolean> swapLinks(Speculation state, List<EntryChange> changes) {
        FreshetVersion.require(state.image(), FreshetVersion.LINKS, "Cluster linking");
        return swap(state.links(), changes, LINKS);
    }

    static Decision<Boolean> stamp(Speculation state, ReplicaStamp stamp) {
        FreshetVersion.require(state.image(), FreshetVersion.REPLICA_STAMPS, "A stamp of a WAL replica");
        CatalogRecord entry = new CatalogRecord(ReplicaStamp.entryName(stamp.diskId()), Long.toString(stamp.counter()));
        boolean isNewer = stamp.counter() > ReplicaStamp.recorded(state.catalog(), stamp.diskId());
        return Decision.of(isNewer ? List.of(entry.versioned()) : List.of(), true);
    }

    private static Decision<Boolean> swap(CatalogEntries present, List<EntryChange> changes, Kind kind) {
        changes.forEach(change -> requireFits(change, kind));
        if (changes.stream().allMatch(change -> isAt(present, change, change.next()))) {
            return Decision.of(List.of(), true);
        }
        if (!changes.stream().allMatch(change -> isAt(present, change, change.expected()))) {
            return Decision.of(List.of(), false);
        }
        long added = changes.stream()
                .filter(change -> change.expected() == null && change.next() != null)
                .count();
        if (added > 0 && present.size() + added > MAX_ENTRIES) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The " + kind.name + " has " + present.size() + " entries, and the maximum is " + MAX_ENTRIES + "; "
                            + kind.remedy);
        }
        return Decision.of(
                changes.stream()
                        .map(change ->
                                kind.record.apply(change.name(), change.next()).versioned())
                        .toList(),
                true);
    }

    private static boolean isAt(CatalogEntries present, EntryChange change, @Nullable String value) {
        return Objects.equals(present.get(change.name()).orElse(null), value);
    }

    private static void requireFits(EntryChange change, Kind kind) {
        String next = change.next();
        if (change.name().isEmpty()
                || change.name().length() > MAX_NAME_LENGTH
                || (next != null && next.length() > kind.maxValueLength)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "A " + kind.name + " entry has a name of " + change.name().length() + " characters and a value of "
                            + (next == null ? 0 : next.length()) + " characters; the name must have 1 to "
                            + MAX_NAME_LENGTH + " and the value at most " + kind.maxValueLength
                            + ". Use shorter names");
        }
    }
}
