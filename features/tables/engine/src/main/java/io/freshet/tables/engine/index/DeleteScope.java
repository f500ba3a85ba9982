// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.tables.engine.rows.FilePartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * The data files that a delete file applies to, by the rules of the Iceberg specification.
 *
 * @param target one data file, one partition or the whole table, and the kind of deletes
 * @param maxSequenceNumber of these data files
 */
record DeleteScope(String target, long maxSequenceNumber) {
    private static final String POSITIONS_IN_FILE = "f";
    private static final String POSITIONS_IN_PARTITION = "p";
    private static final String VALUES_IN_PARTITION = "v";
    private static final String VALUES_IN_TABLE = "t";

    static DeleteScope of(DeleteFile delete, PartitionSpec spec) {
        long sequenceNumber = delete.dataSequenceNumber();
        if (delete.content() == FileContent.EQUALITY_DELETES) {
            return new DeleteScope(
                    spec.isUnpartitioned() ? VALUES_IN_TABLE : VALUES_IN_PARTITION + FilePartition.idOf(delete),
                    sequenceNumber - 1);
        }
        String dataFile = ContentFileUtil.referencedDataFileLocation(delete);
        return new DeleteScope(
                dataFile == null ? POSITIONS_IN_PARTITION + FilePartition.idOf(delete) : ofFile(dataFile),
                sequenceNumber);
    }

    /** The target of the vectors and position delete files that apply only to this data file. */
    static String ofFile(String location) {
        return POSITIONS_IN_FILE + location;
    }

    /** The targets of the position deletes that can apply to {@code file}. */
    static List<String> positionTargets(DataFile file) {
        return List.of(ofFile(file.location()), POSITIONS_IN_PARTITION + FilePartition.idOf(file));
    }

    /** The same for equality deletes. */
    static List<String> valueTargets(DataFile file) {
        return List.of(VALUES_IN_TABLE, VALUES_IN_PARTITION + FilePartition.idOf(file));
    }

    boolean reaches(DataFile file) {
        return file.dataSequenceNumber() <= maxSequenceNumber;
    }

    byte[] encode() {
        byte[] text = target.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + text.length)
                .putLong(maxSequenceNumber)
                .put(text)
                .array();
    }

    static DeleteScope decode(byte[] bytes) {
        return new DeleteScope(
                new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.UTF_8),
                ByteBuffer.wrap(bytes).getLong());
    }
}
