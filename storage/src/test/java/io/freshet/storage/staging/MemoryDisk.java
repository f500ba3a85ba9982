// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.objectstore.ChunkSource;
import io.freshet.wal.replica.ReplicaDisk;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Files in memory. A power loss empties the files that were not synced. */
final class MemoryDisk implements ReplicaDisk {
    final Map<String, byte[]> files = new TreeMap<>();
    long capacityBytes = Long.MAX_VALUE;
    private final Set<String> unsynced = new HashSet<>();

    void losePower() {
        unsynced.forEach(name -> files.computeIfPresent(name, (key, bytes) -> new byte[bytes.length]));
        unsynced.clear();
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public boolean exists(String name) {
        return name.isEmpty() || files.containsKey(name);
    }

    private byte[] bytes(String name) {
        return files.computeIfAbsent(name, key -> new byte[0]);
    }

    @Override
    public ReplicaDisk.File open(String name) {
        bytes(name);
        return new ReplicaDisk.File() {
            @Override
            public long sizeBytes() {
                return bytes(name).length;
            }

            @Override
            public ByteBuffer read(long position, int sizeBytes) {
                int from = (int) Math.min(position, sizeBytes());
                return ByteBuffer.wrap(
                        Arrays.copyOfRange(bytes(name), from, Math.min(bytes(name).length, from + sizeBytes)));
            }

            @Override
            public void write(long position, List<ByteBuffer> parts) {
                ByteBuffer all =
                        ByteBuffer.wrap(Arrays.copyOf(bytes(name), (int) (position + ChunkSource.sizeBytes(parts))));
                all.position((int) position);
                parts.forEach(all::put);
                files.put(name, all.array());
                unsynced.add(name);
            }

            @Override
            public void sync() {
                unsynced.remove(name);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void rename(String from, String to) {
        files.put(to, bytes(from));
        files.remove(from);
        if (unsynced.remove(from)) {
            unsynced.add(to);
        }
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public long freeBytes() {
        return capacityBytes
                - files.values().stream().mapToLong(bytes -> bytes.length).sum();
    }
}
