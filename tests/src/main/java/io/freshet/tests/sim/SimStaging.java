// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.UploadTarget;
import io.freshet.wal.replica.ReplicaDisk;
import java.util.Map;
import java.util.Optional;

/** What the storage simulation's parts contribute to a run with staged objects. */
public final class SimStaging {
    private SimStaging() {}

    /** @param store reads the objects of {@code target} */
    public record Uploads(ObjectStore store, UploadTarget target) {
        /** Without staging. */
        public static Uploads direct(World world, ObjectStore bucket) {
            return new Uploads(bucket, UploadTarget.of(world.sabotage.store(bucket)));
        }
    }

    /** A node's directory of staged objects, which drops or tears unsynced writes at a power loss. */
    public static final class Disk {
        private final SimReplicaDisk files;

        public Disk(World world) {
            this.files = new SimReplicaDisk(world, null, "");
        }

        /** The previous process has lost power. */
        public ReplicaDisk mount(SimProcess process) {
            files.losePower();
            return files.mount(process);
        }

        /** The bytes that would survive a power loss. */
        public Optional<byte[]> copyOf(long objectId) {
            return files.durable(ObjectKeys.dataKey(objectId).replace('/', '_'));
        }

        public boolean isEmpty() {
            return files.names().isEmpty();
        }

        public void fail(long ms) {
            files.fail(ms);
        }

        public void fill(long ms) {
            files.fill(ms);
        }

        public void empty() {
            files.restore(Map.of());
        }
    }
}
