// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.NodeReport;
import io.freshet.objectstore.ObjectStores;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the free space of the directories that a node fills. The block WAL is omitted, because it is preallocated. Thread-safe. */
public final class DiskSpace {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
    private static final String FILE = "file://";
    /** Twice the space at which a voter stops storing the replicated WAL. */
    private static final long MIN_RESERVE_BYTES = 512L << 20;

    private static final long MAX_RESERVE_BYTES = 2L << 30;

    private final int nodeId;
    private final Set<Path> directories;
    private final Map<Path, Space> measured = new ConcurrentHashMap<>();

    record Space(long freeBytes, long totalBytes) {
        static final Space UNKNOWN = new Space(0, 0);

        /** A percentage alone would report a large disk that has plenty of room. */
        boolean isLow() {
            long reserveBytes = Math.max(MIN_RESERVE_BYTES, Math.min(totalBytes / 10, MAX_RESERVE_BYTES));
            return freeBytes < Math.min(reserveBytes, totalBytes / 2);
        }
    }

    public DiskSpace(ServerConfig config, MeterRegistry meters) {
        this.nodeId = config.nodeId();
        this.directories = directories(config);
        for (Path directory : directories) {
            Tags tags = Tags.of("directory", directory.toString());
            Gauge.builder("freshet.disk.free.bytes", () -> space(directory).freeBytes)
                    .tags(tags)
                    .register(meters);
            Gauge.builder("freshet.disk.size.bytes", () -> space(directory).totalBytes)
                    .tags(tags)
                    .register(meters);
            Gauge.builder("freshet.disk.low", () -> space(directory).isLow() ? 1 : 0)
                    .tags(tags)
                    .register(meters);
        }
    }

    private static Set<Path> directories(ServerConfig config) {
        Set<Path> directories = new LinkedHashSet<>();
        directories.add(config.metadataDirectory().toAbsolutePath().normalize());
        if (config.quorum().isController()) {
            directories.add(config.replicaDirectory().toAbsolutePath().normalize());
        }
        if (config.quorum().isBroker()) {
            directories.add(config.dataDirectory());
            Stream.concat(Stream.of(config.storageUri()), config.wal().uris().all().stream())
                    .filter(uri -> uri.startsWith("file:"))
                    .forEach(uri -> directories.add(
                            Path.of(ObjectStores.address(uri).name().substring(FILE.length()))));
        }
        return directories;
    }

    private Space space(Path directory) {
        return measured.getOrDefault(directory, Space.UNKNOWN);
    }

    /** Blocks. A directory that does not exist has a size of 0. */
    public void measure() {
        for (Path directory : directories) {
            Space now = new Space(
                    directory.toFile().getUsableSpace(), directory.toFile().getTotalSpace());
            if (now.isLow() && !space(directory).isLow()) {
                LOG.warn(
                        "The disk of {} has only {} MiB free; free up space or enlarge it",
                        directory,
                        now.freeBytes >> 20);
            }
            measured.put(directory, now);
        }
    }

    /** Omits a directory that is inside a listed one, on a disk of the same size. */
    public List<NodeReport.Disk> low() {
        List<Path> low = directories.stream()
                .filter(directory -> space(directory).isLow())
                .toList();
        return low.stream()
                .filter(inner -> low.stream()
                        .noneMatch(outer -> !inner.equals(outer)
                                && inner.startsWith(outer)
                                && space(inner).totalBytes == space(outer).totalBytes))
                .map(directory -> new NodeReport.Disk(nodeId, directory.toString(), space(directory).freeBytes))
                .toList();
    }
}
