// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MemberState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The object store state in a stopped node's database. Reading it takes milliseconds and does not modify the database.
 *
 * @param newest the newest live objects, newest first
 * @param store the store that the cluster's brokers reported; empty if none did
 */
public record OfflineObjectState(List<LiveObject> newest, Optional<StoreMark> store) {
    private static final long CLOSING_MS = 2_000;

    public OfflineObjectState {
        newest = List.copyOf(newest);
    }

    /**
     * Looks for up to {@code count} of the newest live objects with ids above {@code floor}. Empty if the database is unreadable or lags
     * behind the metadata log in {@code metadataDirectory}, which only a clean shutdown rules out. The state is then known only after the
     * node has started.
     */
    public static Optional<OfflineObjectState> read(Path metadataDirectory, long floor, int count) {
        Path database = metadataDirectory.resolve("manifests");
        Path log = metadataDirectory.resolve(Topic.CLUSTER_METADATA_TOPIC_NAME + "-0");
        try {
            if (lastWriteMs(database, "MANIFEST-") + CLOSING_MS < lastWriteMs(log, "0")) {
                return Optional.empty();
            }
            return Optional.of(open(database, floor, count));
        } catch (IOException | RocksDBException e) {
            return Optional.empty();
        }
    }

    private static long lastWriteMs(Path directory, String prefix) throws IOException {
        long lastMs = 0;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).startsWith(prefix)) {
                    lastMs = Math.max(lastMs, Files.getLastModifiedTime(file).toMillis());
                }
            }
        }
        return lastMs;
    }

    private static OfflineObjectState open(Path database, long floor, int count) throws RocksDBException {
        RocksDB.loadLibrary();
        List<ColumnFamilyDescriptor> tables = List.of(
                new ColumnFamilyDescriptor(Table.META.columnFamilyName()),
                new ColumnFamilyDescriptor(Table.OBJECTS.columnFamilyName()),
                new ColumnFamilyDescriptor(Table.MEMBERS.columnFamilyName()));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                RocksDB db = RocksDB.openReadOnly(options, database.toString(), tables, handles)) {
            try (RocksIterator objects = db.newIterator(handles.get(1));
                    RocksIterator members = db.newIterator(handles.get(2))) {
                return new OfflineObjectState(newest(objects, floor, count), store(members));
            } finally {
                handles.forEach(ColumnFamilyHandle::close);
            }
        }
    }

    private static List<LiveObject> newest(RocksIterator rows, long floor, int count) {
        List<LiveObject> found = new ArrayList<>();
        for (rows.seekToLast(); rows.isValid() && found.size() < count; rows.prev()) {
            long objectId = ByteBuffer.wrap(rows.key()).getLong();
            if (objectId <= floor) {
                break;
            }
            Rows.StoredObject object = Rows.StoredObject.decode(rows.value());
            if (object.liveSegments() > 0) {
                found.add(new LiveObject(objectId, object.sizeBytes(), object.liveSegments()));
            }
        }
        return found;
    }

    private static Optional<StoreMark> store(RocksIterator rows) {
        List<MemberState> members = new ArrayList<>();
        for (rows.seekToFirst(); rows.isValid(); rows.next()) {
            members.add(Rows.decodeMember(rows.key(), rows.value()));
        }
        return MemberState.store(members);
    }
}
