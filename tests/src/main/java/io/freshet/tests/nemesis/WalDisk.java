// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a node's WAL replica: XFS on a loop device. It is mounted inside {@link Namespaces}, so the kernel releases it however the
 * run ends. Used by one thread.
 */
final class WalDisk {
    private static final int BLOCK_BYTES = 4096;

    private final Cluster cluster;
    private final int id;
    private final ServerProcess node;
    private final Path mount;
    private final Path replica;
    private @Nullable Process tracer;

    WalDisk(Cluster cluster, int id) {
        this.cluster = cluster;
        this.id = id;
        node = cluster.node(id);
        mount = cluster.dataDirectory(id).resolve("wal");
        replica = mount.resolve("replica-" + id);
    }

    /** Why this machine cannot provide such disks; empty if it can. */
    static Optional<String> rejection() throws InterruptedException {
        try {
            PrivateNetwork.sh("test -w /dev/loop-control && mkfs.xfs -V && strace -V");
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("the faults of disks need root, loop devices, and the packages xfsprogs and strace");
        }
    }

    /** Mounts a new, empty disk. */
    void install() throws IOException, InterruptedException {
        Files.createDirectories(mount);
        run("truncate -s 2G \"$image\"; mkfs.xfs -q -m reflink=1 \"$image\"; mount -o loop \"$image\" \"$mount\"");
    }

    /** Deletes the disk and all other files of the node, which must be down. */
    void destroyNode() throws IOException, InterruptedException {
        run("umount \"$mount\"; rm \"$image\"");
        Utils.delete(cluster.dataDirectory(id).toFile());
    }

    /** Starts a destroyed node with a new disk. */
    void replaceNode() throws IOException, InterruptedException {
        cluster.formatAsObserver(id);
        install();
        cluster.start(id);
    }

    /** Discards the writes that are only in the page cache. The node must be down. */
    void cutPower() throws IOException, InterruptedException {
        run("xfs_io -x -c shutdown \"$mount\"; umount \"$mount\"; mount -o loop \"$image\" \"$mount\"");
    }

    /** The copy shares its blocks with the replica. It is retried, because the replica renames files. */
    void snapshot() throws IOException, InterruptedException {
        run("copy() { rm -rf \"$mount/snapshot\"; cp -r --reflink \"$replica\" \"$mount/snapshot\"; }; copy || copy");
    }

    /** Returns to the snapshot. The node must be down. */
    void rollBack() throws IOException, InterruptedException {
        run("rm -r \"$replica\"; mv \"$mount/snapshot\" \"$replica\"");
    }

    /** Because of the snapshot, even overwrites need space. */
    void fill() throws IOException, InterruptedException {
        snapshot();
        run("cd \"$mount\"; fallocate -l $(($(stat -f -c '%a * %S' .) - 16000000)) filler; ! cat /dev/zero >>filler");
    }

    void free() throws IOException, InterruptedException {
        run("rm -r \"$mount/filler\" \"$mount/snapshot\"");
    }

    void empty() throws IOException, InterruptedException {
        run("mv \"$replica\" \"$mount/deleted\"; rm -r \"$mount/deleted\"");
    }

    /** Overwrites a few bytes in about a tenth of the blocks, near their start, where even a small slot has data. */
    void corrupt(Random random) throws IOException {
        byte[] noise = new byte[8];
        try (DirectoryStream<Path> files = Files.newDirectoryStream(replica, "*.slots")) {
            for (Path path : files) {
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                    for (long block = file.size() / BLOCK_BYTES - 1; block >= 0; block -= 1 + random.nextInt(20)) {
                        random.nextBytes(noise);
                        file.write(ByteBuffer.wrap(noise), block * BLOCK_BYTES + random.nextInt(256));
                    }
                } catch (NoSuchFileException e) {
                    // The replica has reused the file.
                }
            }
        }
    }

    /** Delays each sync of the replica's thread and of the Raft thread. Unlike a frozen file system, this cannot outlive an interrupted run. */
    void slowDown(Duration delay) throws IOException, InterruptedException {
        FaultErrors.LOST_STORE.allowWith(FaultErrors.STALLED_METADATA);
        String threads = PrivateNetwork.sh("grep -ls -e ^freshet-wal-rep -e ^freshet-raft-io /proc/" + node.pid()
                + "/task/*/comm | cut -d/ -f5 | paste -sd,");
        tracer = new ProcessBuilder(
                        "strace",
                        "-p",
                        threads.strip(),
                        "--trace=fsync,fdatasync",
                        "--inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms")
                .redirectErrorStream(true)
                .redirectOutput(node.directory().resolve("strace.log").toFile())
                .start();
    }

    void speedUp() throws IOException, InterruptedException {
        if (tracer == null || !tracer.isAlive()) {
            throw new IOException("Failed to delay the syncs; see strace.log in " + node.directory());
        }
        tracer.destroyForcibly().waitFor();
    }

    private void run(String script) throws IOException, InterruptedException {
        PrivateNetwork.sh("set -e; image=%s mount=%s replica=%s; %s"
                .formatted(quote(node.directory().resolve("wal.img")), quote(mount), quote(replica), script));
    }

    private static String quote(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }
}
