// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.wal.replica.EndProof.Response;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaSlots;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.slot.SlotFormat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Verifies the copies of a replicated WAL for {@code fsck} and {@code repair}, which cannot reach its replicas. Blocks; thread-safe. */
public record ReplicaCheck(Replicas replicas, SlotFormat format) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int READ_AHEAD_SLOTS = 32;

    public StorageResponses.Copies run(WalState wal) {
        return new StorageResponses.Copies(wal.placement().stores().stream()
                .filter(WalStore::isReplica)
                .map(store -> check(wal, store))
                .toList());
    }

    private StorageResponses.StoreCopies check(WalState wal, WalStore store) {
        ReplicaSlots slots = replicas.slots(wal.brokerId(), wal.brokerEpoch(), store);
        List<Long> valid = new ArrayList<>();
        long acknowledgedEnd = 0;
        String problem;
        Response response;
        try {
            if (!store.isMarked()) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "the WAL's owner does not use it");
            }
            Replica.Contents contents = Waiting.on("the listing", TIMEOUT, slots.list());
            response = Response.of(contents.standing());
            problem = response == Response.LOST ? "its disk was emptied or is damaged" : "";
            Iterator<Long> unread = new TreeSet<>(contents.sizes().keySet())
                    .tailSet(wal.startSlot())
                    .iterator();
            TreeMap<Long, CompletableFuture<ByteBuffer>> reads = new TreeMap<>();
            while (unread.hasNext() || !reads.isEmpty()) {
                while (unread.hasNext() && reads.size() < READ_AHEAD_SLOTS) {
                    long next = unread.next();
                    reads.put(next, slots.read(next));
                }
                Map.Entry<Long, CompletableFuture<ByteBuffer>> read = reads.pollFirstEntry();
                long slot = read.getKey();
                Optional<SlotFormat.SlotContent> content =
                        verify(read.getValue(), new SlotFormat.SlotKey(wal.brokerId(), wal.brokerEpoch(), slot));
                if (content.isPresent()) {
                    valid.add(slot);
                    acknowledgedEnd = content.get().acknowledgedSlots();
                }
            }
        } catch (FreshetException e) {
            response = Response.of(e);
            problem = String.valueOf(e.getMessage());
        }
        return new StorageResponses.StoreCopies(store.uri(), problem, valid, acknowledgedEnd, response);
    }

    /** Empty if the copy is damaged, or was trimmed meanwhile. */
    private Optional<SlotFormat.SlotContent> verify(CompletableFuture<ByteBuffer> read, SlotFormat.SlotKey key) {
        try {
            ByteBuffer bytes = Waiting.on("a read", TIMEOUT, read);
            return Optional.of(format.read(key, bytes, key.slot(), (lsn, stream, epoch, base, end, payload) -> {}));
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT && e.kind() != ErrorKind.MISSING) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
