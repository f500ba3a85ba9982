// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.record.MetadataLogSerde;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.FileRawSnapshotReader;
import org.apache.kafka.snapshot.FileRawSnapshotWriter;
import org.apache.kafka.snapshot.RecordsSnapshotReader;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;
import org.apache.kafka.snapshot.Snapshots;

/** A snapshot of the Raft log that is written while the log is not open. Used by one thread. */
public final class SnapshotFile implements AutoCloseable {
    private final RecordsSnapshotWriter<ApiMessageAndVersion> writer;

    private SnapshotFile(RecordsSnapshotWriter<ApiMessageAndVersion> writer) {
        this.writer = writer;
    }

    /** Begins a snapshot of everything before {@code end} in {@code logDirectory}; it counts after {@link #finish()}. */
    public static SnapshotFile create(
            Path logDirectory, OffsetAndEpoch end, long lastContainedLogTimeMs, MetadataFormat.Voter voter) {
        return create(logDirectory, end, lastContainedLogTimeMs, RaftLogSettings.CONTROLLER_LISTENER, List.of(voter));
    }

    /** The same for any voters, which reach each other on {@code listenerName}. */
    public static SnapshotFile create(
            Path logDirectory,
            OffsetAndEpoch end,
            long lastContainedLogTimeMs,
            String listenerName,
            List<MetadataFormat.Voter> initial) {
        DynamicVoters voters = new DynamicVoters(initial.stream()
                .map(voter -> new DynamicVoter(
                        voter.directoryId(), voter.nodeId(), voter.controllerHost(), voter.controllerPort()))
                .toList());
        return new SnapshotFile(new RecordsSnapshotWriter.Builder()
                .setLastContainedLogTimestamp(lastContainedLogTimeMs)
                .setMaxBatchSizeBytes(KafkaRaftClient.MAX_BATCH_SIZE_BYTES)
                .setRawSnapshotWriter(FileRawSnapshotWriter.create(logDirectory, end))
                .setKraftVersion(KRaftVersion.LATEST_PRODUCTION)
                .setVoterSet(Optional.of(voters.toVoterSet(listenerName)))
                .build(new MetadataLogSerde()));
    }

    /** Adds records; later ones win over earlier ones, as in the log. */
    public void append(List<ApiMessageAndVersion> records) {
        SnapshotBatches batches = new SnapshotBatches(writer::append);
        records.forEach(batches);
        batches.flush();
    }

    /** Makes the snapshot durable and valid. */
    public void finish() {
        writer.freeze();
    }

    /** Removes the snapshot that formatting wrote, and returns the records that a new cluster begins with. */
    public static List<ApiMessageAndVersion> takeBootstrap(Path logDirectory) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        try (RecordsSnapshotReader<ApiMessageAndVersion> reader = RecordsSnapshotReader.of(
                FileRawSnapshotReader.open(logDirectory, Snapshots.BOOTSTRAP_SNAPSHOT_ID),
                new MetadataLogSerde(),
                BufferSupplier.NO_CACHING,
                KafkaRaftClient.MAX_BATCH_SIZE_BYTES,
                true,
                new LogContext())) {
            reader.forEachRemaining(batch -> records.addAll(batch.records()));
        }
        Snapshots.deleteIfExists(logDirectory, Snapshots.BOOTSTRAP_SNAPSHOT_ID);
        return records;
    }

    @Override
    public void close() {
        writer.close();
    }
}
