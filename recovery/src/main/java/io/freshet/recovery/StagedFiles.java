// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.server.admission.OwnerObject;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.wal.replica.ReplicaDirectory;
import io.freshet.wal.replica.ReplicaDisk;
import io.freshet.wal.replica.StagingHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The staged objects on a stopped node's disk. A restore or a rebuild reads only the object store, so it uploads them first. */
public final class StagedFiles {
    private StagedFiles() {}

    /** Uploads the intact objects in {@code directory} that the store lacks. It replaces no object, and changes no file. */
    public static void upload(Path directory, OpenStore store, Consumer<String> progress) {
        ReplicaDisk disk = new ReplicaDirectory(directory);
        try {
            List<String> names = disk.exists("") ? disk.list() : List.of();
            List<String> objects = names.stream()
                    .filter(name -> ObjectKeys.objectId(key(name)) >= 0)
                    .toList();
            if (objects.isEmpty()) {
                return;
            }
            if (isOfAnotherCluster(names, store)) {
                progress.accept("WARNING: The staged objects in " + directory + " are not uploaded, because "
                        + store.describe() + " belongs to another cluster");
                return;
            }
            progress.accept("Uploading the " + objects.size() + " staged objects in " + directory);
            for (String name : objects) {
                if (store.stat(key(name)).isEmpty() && !upload(disk, name, store)) {
                    progress.accept("WARNING: The staged object " + directory.resolve(name)
                            + " is damaged, and is not uploaded. Replace it with the copy of another node, and retry");
                }
            }
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot read the staged objects in " + directory + " (" + e
                            + "). Check the disk and the permissions, or move the unreadable files aside, and retry",
                    e);
        }
    }

    private static String key(String name) {
        return name.replace('_', '/');
    }

    private static boolean isOfAnotherCluster(List<String> names, OpenStore store) {
        List<String> histories = names.stream().filter(StagingHistory::isFile).toList();
        Optional<String> owner = OwnerObject.read(store.writable()).clusterId();
        return owner.isPresent()
                && !histories.isEmpty()
                && histories.stream().noneMatch(name -> StagingHistory.isFileOf(name, owner.get()));
    }

    /** False if the file is damaged. It would then keep another node's copy out of the store. */
    private static boolean upload(ReplicaDisk disk, String name, OpenStore store) throws IOException {
        ByteBuffer bytes;
        try (ReplicaDisk.File file = disk.open(name)) {
            bytes = file.read(0, Math.toIntExact(file.sizeBytes()));
        }
        if (!ObjectVerdict.isIntact(key(name), new InMemory(bytes))) {
            return false;
        }
        store.await(store.writable().putIfAbsent(key(name), List.of(bytes)));
        return true;
    }

    private record InMemory(ByteBuffer bytes) implements ObjectBytes {
        @Override
        public long sizeBytes() {
            return bytes.remaining();
        }

        @Override
        public ByteBuffer read(long position, int length) {
            if (position < 0 || length < 0 || position + length > sizeBytes()) {
                throw new FreshetException(ErrorKind.CORRUPT, "The file has only " + sizeBytes() + " bytes");
            }
            return bytes.slice((int) position, length);
        }
    }
}
