// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.StoreWatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Watches the object stores of an express WAL, or the one at {@code wal.s3.uri}, by reading their marks.
 *
 * <p>An express WAL withdraws its unavailable stores only during an outage, when it has no untrimmed slots. An S3 WAL withdraws its only
 * store in the same way if it has never had a slot.
 */
public final class MarkWatch extends StoreWatch {
    private final Buckets buckets;

    public MarkWatch(SlotLane.Parts parts, Buckets buckets, WalPlacement placement, SlotLane lane) {
        super(parts, buckets.main(), placement, lane);
        this.buckets = buckets;
    }

    @Override
    protected CompletableFuture<Optional<String>> readMark(Watched store) {
        return StoreMarks.read(buckets.open(placed(store).uri()));
    }

    @Override
    protected String changedMarkProblem() {
        return "it has lost its contents, and is used again after the next upload";
    }

    @Override
    protected long neededUntil(Watched store) {
        return lane.endLsn();
    }

    /** An S3 WAL that is in use keeps its store, because it must resume without the quorum. */
    @Override
    protected boolean blocksFailover() {
        return watched.size() > 1 ? outage().isPresent() : lane.nextSlot() == 0 && availableStores() == 0;
    }

    @Override
    protected CompletableFuture<Void> fill(Watched store) {
        String uri = placed(store).uri();
        return StoreMarks.claim(
                        buckets.open(uri),
                        uri,
                        buckets.owner(),
                        parts.services().randomness())
                .thenComposeAsync(
                        mark -> {
                            requireDistinct(uri, mark);
                            return admit(store, new WalStore(uri, mark), store.target.store());
                        },
                        parts.slots().tasks());
    }

    private void requireDistinct(String uri, String mark) {
        for (WalStore other : placement().stores()) {
            if (!other.uri().equals(uri) && other.mark().equals(mark)) {
                throw StoreMarks.unusable(
                        buckets.open(uri),
                        "it is the same store as " + buckets.open(other.uri()).describe());
            }
        }
    }
}
