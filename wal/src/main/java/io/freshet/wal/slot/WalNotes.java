// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.wal.s3.FenceCheck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What the cluster's object store holds about a WAL whose slots are in other stores: its placement, for tools that work without the
 * quorum, and its end. Two recoverers of an express WAL can find different ends, and the first end that is written counts.
 */
public final class WalNotes {
    private static final String END = "end ";
    private static final String VERSION = "version ";
    private static final String HOME = "home ";
    private static final String STORE = "store ";
    private static final String NO_MARK = "-";
    private static final String ACCEPT_LOSS = "accept-loss";
    private static final String RESTORED = "restored ";
    private static final String START = "start ";

    private WalNotes() {}

    /** The slot after the last one that counts, or empty if the WAL has no end yet. */
    public static CompletableFuture<OptionalLong> readEnd(ObjectStore main, int brokerId, long walEpoch) {
        String key = ObjectKeys.walEndKey(brokerId, walEpoch);
        return read(main, key, lines -> Long.parseLong(value(lines.get(0), END)))
                .thenApply(end -> end.map(OptionalLong::of).orElse(OptionalLong.empty()));
    }

    /** Writes the end unless the WAL has one, and completes with the end that counts. */
    public static CompletableFuture<Long> proposeEnd(ObjectStore main, int brokerId, long walEpoch, long endSlot) {
        String key = ObjectKeys.walEndKey(brokerId, walEpoch);
        return RetryLoop.start(() -> main.putIfAbsent(key, encodeEnd(endSlot)))
                .thenCompose(outcome -> outcome == PutOutcome.CREATED
                        ? CompletableFuture.completedFuture(endSlot)
                        : readEnd(main, brokerId, walEpoch)
                                .thenApply(end -> end.orElseThrow(() -> new FreshetException(
                                        ErrorKind.UNAVAILABLE, "Object '" + key + "' was deleted while it was read"))));
    }

    /** Replaces the end. This discards acknowledged records, so it is only for an operator who accepts the loss. */
    public static CompletableFuture<Void> overwriteEnd(ObjectStore main, int brokerId, long walEpoch, long endSlot) {
        return main.put(ObjectKeys.walEndKey(brokerId, walEpoch), encodeEnd(endSlot));
    }

    /** Makes the {@link FenceCheck}s of the WAL's owner fail. */
    public static CompletableFuture<Void> announceTakeover(
            ObjectStore main, int brokerId, long walEpoch, int byBrokerId) {
        return main.put(
                ObjectKeys.walTakeoverKey(brokerId, walEpoch), TextObjects.encode(List.of("broker " + byBrokerId)));
    }

    /**
     * An operator's permission to end a replicated WAL with the slots that can be read.
     *
     * @param restoredOffset the end of the mirror from which the quorum was restored; -1 for {@code end-wal}
     * @param maxStartSlot an owner that trims its WAL further has survived the restore or the command, so its later slots are not covered
     */
    public record AcceptedLoss(long restoredOffset, long maxStartSlot) {
        public static final AcceptedLoss BY_COMMAND = new AcceptedLoss(-1, Long.MAX_VALUE);

        public boolean isOfRestore() {
            return restoredOffset >= 0;
        }

        public boolean appliesTo(WalState wal) {
            return wal.startSlot() <= maxStartSlot;
        }
    }

    /** A replicated WAL has no other use for the key. */
    public static CompletableFuture<Void> acceptLoss(ObjectStore main, int brokerId, long walEpoch, AcceptedLoss loss) {
        List<String> lines = loss.equals(AcceptedLoss.BY_COMMAND)
                ? List.of(ACCEPT_LOSS)
                : List.of(ACCEPT_LOSS, RESTORED + loss.restoredOffset(), START + loss.maxStartSlot());
        return main.put(ObjectKeys.walTakeoverKey(brokerId, walEpoch), TextObjects.encode(lines));
    }

    public static CompletableFuture<Optional<AcceptedLoss>> readAcceptedLoss(
            ObjectStore main, int brokerId, long walEpoch) {
        return read(
                main,
                ObjectKeys.walTakeoverKey(brokerId, walEpoch),
                lines -> lines.size() == 1
                        ? AcceptedLoss.BY_COMMAND
                        : new AcceptedLoss(
                                Long.parseLong(value(lines.get(1), RESTORED)),
                                Long.parseLong(value(lines.get(2), START))));
    }

    private static List<ByteBuffer> encodeEnd(long endSlot) {
        return TextObjects.encode(List.of(END + endSlot));
    }

    public static CompletableFuture<Void> writePlacement(
            ObjectStore main, int brokerId, long walEpoch, WalPlacement placement) {
        List<String> lines = new ArrayList<>(List.of(VERSION + placement.version(), HOME + main.describe()));
        for (WalStore store : placement.stores()) {
            lines.add(STORE + (store.isMarked() ? store.mark() : NO_MARK) + " " + store.uri());
        }
        return main.put(ObjectKeys.walPlacementKey(brokerId, walEpoch), TextObjects.encode(lines));
    }

    /** Empty if the WAL's slots are in the cluster's object store, or if its owner never wrote a slot. */
    public static CompletableFuture<Optional<WalPlacement>> readPlacement(
            ObjectStore main, int brokerId, long walEpoch) {
        return read(main, ObjectKeys.walPlacementKey(brokerId, walEpoch), WalNotes::decodePlacement);
    }

    /** The location of the object store to which the placement was written. In a copy of that store, it is that of the original. */
    public static CompletableFuture<Optional<String>> readHome(ObjectStore main, int brokerId, long walEpoch) {
        return read(main, ObjectKeys.walPlacementKey(brokerId, walEpoch), lines -> value(lines.get(1), HOME));
    }

    private static WalPlacement decodePlacement(List<String> lines) {
        List<WalStore> stores = new ArrayList<>();
        for (String line : lines.subList(2, lines.size())) {
            String[] fields = value(line, STORE).split(" ", 2);
            stores.add(new WalStore(fields[1], fields[0].equals(NO_MARK) ? "" : fields[0]));
        }
        return new WalPlacement(Integer.parseInt(value(lines.get(0), VERSION)), stores);
    }

    private static String value(String line, String name) {
        if (!line.startsWith(name)) {
            throw new IllegalArgumentException(line);
        }
        return line.substring(name.length());
    }

    private static <T> CompletableFuture<Optional<T>> read(
            ObjectStore main, String key, Function<List<String>, T> decoder) {
        return TextObjects.read(main, key).thenApply(lines -> {
            try {
                return lines.map(decoder);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw TextObjects.corrupt(main, key);
            }
        });
    }
}
