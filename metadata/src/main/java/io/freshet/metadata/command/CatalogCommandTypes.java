// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.ReplicaStamp;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands on named entries: their numbers and encodings. */
public final class CatalogCommandTypes {
    public static final CommandType<List<EntryChange>, Boolean> SWAP_CATALOG_ENTRIES =
            swap(70, "swapCatalogEntries", MirrorWait.BEST_EFFORT);
    public static final CommandType<List<EntryChange>, Boolean> SWAP_LINK_ENTRIES =
            swap(71, "swapLinkEntries", MirrorWait.BEST_EFFORT);
    /** Entries of the catalog of tables, too. A restored entry whose object is in the store is removed again. */
    public static final CommandType<List<EntryChange>, Boolean> SWAP_STAGED_OBJECTS =
            swap(75, "swapStagedObjects", MirrorWait.NONE);

    public static final CommandType<ReplicaStamp, CommandType.Done> STAMP_REPLICA = CommandType.doing(
                    79,
                    "stampReplica",
                    MirrorWait.NONE,
                    Codec.<ReplicaStamp>of(
                            (out, stamp) -> out.writeString(stamp.diskId()).writeLong(stamp.counter()),
                            in -> new ReplicaStamp(in.readString(), in.readLong())))
            .repeatable();

    public static final List<CommandType<?, ?>> ALL =
            List.of(SWAP_CATALOG_ENTRIES, SWAP_LINK_ENTRIES, SWAP_STAGED_OBJECTS, STAMP_REPLICA);

    private CatalogCommandTypes() {}

    /** Entries that have their new values already count as changed, so a swap may be retried. */
    private static CommandType<List<EntryChange>, Boolean> swap(int number, String name, MirrorWait mirrorWait) {
        return CommandType.of(
                        number,
                        name,
                        mirrorWait,
                        Codec.<List<EntryChange>>of(
                                (out, changes) -> out.writeList(changes, (to, change) -> {
                                    to.writeString(change.name());
                                    to.writeString(change.expected());
                                    to.writeString(change.next());
                                }),
                                in -> in.readList(from -> new EntryChange(
                                        from.readString(), from.readNullableString(), from.readNullableString()))),
                        Codec.of(WireWriter::writeBoolean, WireReader::readBoolean))
                .repeatable();
    }

    /**
     * One entry of a compare-and-set.
     *
     * @param expected its present value; null if it must not be there
     * @param next its value afterwards; null if it is to be removed
     */
    public record EntryChange(
            String name,
            @Nullable String expected,
            @Nullable String next) {}
}
