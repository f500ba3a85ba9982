// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.tables.engine.formats.SchemaIds;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a writer has written. The files are durable, and invisible until the committer commits them. It is sent between processes as JSON.
 *
 * @param dataFiles descriptions in Iceberg's JSON format, as are {@code keyFiles}
 * @param keyFiles the equality delete file of an upsert table
 * @param letters the location of the dead letters; null if there are none
 * @param oldestTimestampMs of the records that became rows; null if none has a timestamp
 */
public record WriteResult(
        String taskId,
        WriteTask.Basis basis,
        Map<Integer, Part> parts,
        List<String> dataFiles,
        List<String> keyFiles,
        @Nullable String letters,
        @Nullable Long oldestTimestampMs,
        SchemaIds schemaIds,
        Ending ending) {
    public WriteResult {
        parts = Map.copyOf(parts);
        dataFiles = List.copyOf(dataFiles);
        keyFiles = List.copyOf(keyFiles);
    }

    /** What the offsets of one partition have become, from {@code start} up to and excluding {@code end}. */
    public record Part(
            long start, long end, long rows, long digest, long deadLetters, long deadLetterDigest, long skipped) {}

    /** Why the writer stopped. */
    public enum Ending {
        /** It has written its ranges, or was asked to finish. */
        DONE,
        /** It has reached a limit of one commit. */
        FULL,
        /** The next records need other columns, or cannot be read. The committer must write them. */
        NEEDS_COMMITTER,
        /** The next record is a key change or a TRUNCATE, which depends on other partitions, or the writers need too many files. */
        NEEDS_ALL_PARTITIONS
    }
}
