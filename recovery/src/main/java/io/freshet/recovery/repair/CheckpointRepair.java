// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.server.quorum.ObjectMirrorStore;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.stream.TrimCheckpoints;
import java.nio.ByteBuffer;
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
        if (ObjectKeys.checkpoint(key).isEmpty()
                || intact(store, key).isPresent()
                || store.stat(key).isEmpty()) {
            return Optional.empty();
        }
        Optional<ByteBuffer> copy = options.backup().flatMap(backup -> intact(backup, key));
        if (copy.isPresent()) {
            store.await(store.writable().put(key, List.of(copy.get())));
        } else if (options.acceptsLoss()) {
            store.await(new ObjectMirrorStore(store.writable()).delete(List.of(key)));
        }
        return Optional.of(new Repair.DamagedObject(key, "the producer state is damaged", copy.isPresent()));
    }

    private static Optional<ByteBuffer> intact(OpenStore store, String key) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(store.await(new ObjectMirrorStore(store.writable()).read(key)));
            ObjectIndex.verify(TrimCheckpoints.OBJECT_ID, bytes.duplicate());
            return Optional.of(bytes);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.MISSING && e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
