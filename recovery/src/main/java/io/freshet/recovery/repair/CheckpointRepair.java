// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Copies damaged checkpoints back, or deletes them. They contain no records, and a partition opens without its checkpoint. */
final class CheckpointRepair {
    private CheckpointRepair() {}

    static List<Repair.DamagedObject> run(OpenStore store, Repair.Options options) {
        List<Repair.DamagedObject> found = new ArrayList<>();
        try (ParallelReads threads = new ParallelReads(ObjectCopier.THREADS)) {
            store.forEachPage(
                    ObjectKeys.CHECKPOINT_PREFIX,
                    page -> threads.forEach(
                            page,
                            object -> repair(store, object.key(), options),
                            damaged -> damaged.ifPresent(found::add)));
        }
        return found;
    }

    private static Optional<Repair.DamagedObject> repair(OpenStore store, String key, Repair.Options options) {
        ObjectCopier.Item item = ObjectCopier.Item.of(key);
        if (ObjectKeys.checkpoint(key).isEmpty()
                || CheckedRead.verify(store, item).isPresent()
                || store.stat(key).isEmpty()) {
            return Optional.empty();
        }
        boolean isCopied = options.copyBack(item, store);
        if (!isCopied && options.acceptsLoss()) {
            store.await(new ObjectMirrorStore(store.writable()).delete(List.of(key)));
        }
        return Optional.of(new Repair.DamagedObject(key, "the producer state is damaged", isCopied));
    }
}
