// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.Util;

/** Reads the metadata at the end of a Parquet file. */
public final class ParquetFooter {
    /** "PAR1" in little-endian order. */
    private static final int MAGIC = 0x31524150;

    private static final int END_BYTES = 8;

    private ParquetFooter() {}

    /** Empty if the file does not end as a Parquet file does. */
    public static Optional<FileMetaData> read(InputFile file, SeekableInputStream in) throws IOException {
        in.seek(file.getLength() - END_BYTES);
        ByteBuffer end = ByteBuffer.wrap(in.readNBytes(END_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
        if (end.getInt(Integer.BYTES) != MAGIC) {
            return Optional.empty();
        }
        in.seek(file.getLength() - END_BYTES - end.getInt(0));
        return Optional.of(Util.readFileMetaData(in));
    }
}
