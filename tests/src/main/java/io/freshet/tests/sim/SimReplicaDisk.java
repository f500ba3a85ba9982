// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.objectstore.driver.Body;
import io.freshet.wal.replica.ReplicaDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The disk of a replica, with a page cache. A power loss keeps, drops or garbles each sector that was not synced. */
final class SimReplicaDisk {
    private static final int SECTOR_BYTES = 512;

    final String rack;

    private final World world;
    private final @Nullable ReplicaAudit audit;
    private final SimRandom random;
    private final Map<String, Inode> files = new TreeMap<>();
    /** Deletions are durable only after the next sync of the directory. */
    private final Map<String, Inode> deleted = new TreeMap<>();

    private Runnable beforeSync = () -> {};
    private long fullUntilMs;
    private long failingUntilMs;
    private long slotWrites;

    private record Write(int position, int sizeBytes, Runnable onSync) {}

    private static final class Inode {
        private final List<Write> unsynced = new ArrayList<>();
        private byte[] cached;
        private byte[] durable;

        Inode(byte[] contents) {
            cached = contents.clone();
            durable = contents.clone();
        }

        void persist(int position, int sizeBytes) {
            durable = grown(durable, position + sizeBytes);
            System.arraycopy(cached, position, durable, position, sizeBytes);
        }
    }

    /** @param audit null for a disk without slots */
    SimReplicaDisk(World world, @Nullable ReplicaAudit audit, String rack) {
        this.rack = rack;
        this.world = world;
        this.audit = audit;
        this.random = world.random.fork();
    }

    private static byte[] grown(byte[] bytes, int sizeBytes) {
        return bytes.length < sizeBytes ? Arrays.copyOf(bytes, sizeBytes) : bytes;
    }

    /** A dead process cannot change the disk. */
    ReplicaDisk mount(SimProcess process) {
        return new Mount(process);
    }

    void fill(long ms) {
        fullUntilMs = world.time.nowMs() + ms;
    }

    void fail(long ms) {
        failingUntilMs = world.time.nowMs() + ms;
    }

    void beforeNextSync(Runnable fault) {
        beforeSync = fault;
    }

    void losePower() {
        files.putAll(deleted);
        deleted.clear();
        files.values().forEach(inode -> inode.unsynced.forEach(write -> tear(inode, write)));
        files.replaceAll((name, inode) -> new Inode(inode.durable));
    }

    private void tear(Inode inode, Write write) {
        boolean isTorn = random.chance(0.6);
        world.counts.add(isTorn ? "unsynced write is torn" : "unsynced write is dropped");
        int end = write.position + write.sizeBytes;
        for (int position = write.position; isTorn && position < end; position += SECTOR_BYTES) {
            if (random.chance(0.7)) {
                inode.persist(position, Math.min(SECTOR_BYTES, end - position));
                inode.durable[position] ^= (byte) (random.chance(0.1) ? -1 : 0);
            }
        }
    }

    Map<String, byte[]> snapshot() {
        Map<String, byte[]> contents = new TreeMap<>();
        files.forEach((name, inode) -> contents.put(name, inode.durable.clone()));
        return contents;
    }

    /** Files that are open stay usable, as after their deletion. */
    void restore(Map<String, byte[]> snapshot) {
        files.clear();
        deleted.clear();
        snapshot.forEach((name, contents) -> files.put(name, new Inode(contents)));
    }

    /** Flips bits near the start of blocks, where the slots are. */
    void corrupt() {
        for (Inode inode : files.values()) {
            for (int block = 0; block < inode.durable.length; block += 4096) {
                if (random.chance(0.3)) {
                    int position = block + random.below(Math.min(SECTOR_BYTES, inode.durable.length - block));
                    inode.cached[position] ^= (byte) (1 << random.below(8));
                    inode.persist(position, 1);
                }
            }
        }
    }

    /** Whether these bytes would survive a power loss. */
    boolean holds(String name, int position, byte[] bytes) {
        Inode inode = files.get(name);
        int end = position + bytes.length;
        return inode != null
                && end <= inode.durable.length
                && Arrays.equals(inode.durable, position, end, bytes, 0, bytes.length);
    }

    Optional<byte[]> durable(String name) {
        return Optional.ofNullable(files.get(name)).map(inode -> inode.durable);
    }

    /** Removes about half of the files with slots. */
    void loseFiles() {
        files.keySet().removeIf(name -> name.endsWith(".slots") && random.chance(0.5));
    }

    /** Grows with each write of slots. */
    long slotWrites() {
        return slotWrites;
    }

    List<String> names() {
        return List.copyOf(files.keySet());
    }

    private void access(SimProcess process) throws IOException {
        if (process.isDead()) {
            throw new IOException("The process is dead");
        }
        if (world.time.nowMs() < failingUntilMs && random.chance(0.4)) {
            world.counts.add("disk returns an error");
            throw new IOException("Input/output error");
        }
    }

    private final class Mount implements ReplicaDisk {
        private final SimProcess process;

        Mount(SimProcess process) {
            this.process = process;
        }

        @Override
        public List<String> list() throws IOException {
            access(process);
            return names();
        }

        @Override
        public boolean exists(String name) {
            return name.isEmpty() || files.containsKey(name);
        }

        @Override
        public ReplicaDisk.File open(String name) throws IOException {
            access(process);
            if (!exists(name)) {
                deleted.clear();
            }
            return new OpenFile(process, name, files.computeIfAbsent(name, absent -> new Inode(new byte[0])));
        }

        @Override
        public void rename(String from, String to) throws IOException {
            access(process);
            Inode inode = files.remove(from);
            if (inode == null) {
                throw new IOException("No such file");
            }
            world.counts.add("file is reused");
            files.put(to, inode);
            deleted.clear();
        }

        @Override
        public void delete(String name) throws IOException {
            access(process);
            Optional.ofNullable(files.remove(name)).ifPresent(inode -> deleted.put(name, inode));
        }

        /** A deleted directory has no space. */
        @Override
        public long freeBytes() {
            return files.isEmpty() || world.time.nowMs() < fullUntilMs ? 0 : Long.MAX_VALUE;
        }

        @Override
        public String toString() {
            return process.name();
        }
    }

    private final class OpenFile implements ReplicaDisk.File {
        private final SimProcess process;
        private final String name;
        private final Inode inode;

        OpenFile(SimProcess process, String name, Inode inode) {
            this.process = process;
            this.name = name;
            this.inode = inode;
        }

        @Override
        public long sizeBytes() {
            return inode.cached.length;
        }

        @Override
        public ByteBuffer read(long position, int sizeBytes) throws IOException {
            access(process);
            return ByteBuffer.wrap(Arrays.copyOfRange(
                    inode.cached, (int) position, (int) Math.min(inode.cached.length, position + sizeBytes)));
        }

        @Override
        public void write(long position, List<ByteBuffer> parts) throws IOException {
            access(process);
            slotWrites += name.endsWith(".slots") ? 1 : 0;
            int start = (int) position;
            byte[] bytes = Body.of(parts).toArray();
            parts.forEach(part -> part.position(part.limit()));
            boolean fits = world.time.nowMs() >= fullUntilMs || start + bytes.length <= inode.cached.length;
            int sizeBytes = fits ? bytes.length : random.below(bytes.length);
            inode.cached = grown(inode.cached, start + sizeBytes);
            System.arraycopy(bytes, 0, inode.cached, start, sizeBytes);
            Runnable onSync = audit == null ? () -> {} : audit.written(SimReplicaDisk.this, name, start, bytes);
            inode.unsynced.add(new Write(start, sizeBytes, fits ? onSync : () -> {}));
            if (!fits) {
                world.counts.add("disk is full");
                throw new IOException("No space left on device");
            }
        }

        @Override
        public void sync() throws IOException {
            Runnable fault = beforeSync;
            beforeSync = () -> {};
            fault.run();
            access(process);
            if (world.sabotage.syncsReplica(process)) {
                for (Write write : inode.unsynced) {
                    inode.persist(write.position, write.sizeBytes);
                    write.onSync.run();
                }
                inode.unsynced.clear();
            }
        }

        @Override
        public void close() {}
    }
}
