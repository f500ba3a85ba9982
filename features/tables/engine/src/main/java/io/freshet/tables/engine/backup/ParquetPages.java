// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Util;

/** Verifies a Parquet file without decoding its rows. The format has checksums only for the contents of pages. */
final class ParquetPages {
    /** "PAR1" in little-endian order. */
    private static final int MAGIC = 0x31524150;

    private static final int END_BYTES = 8;

    private ParquetPages() {}

    static boolean areIntact(InputFile file) throws IOException {
        try (SeekableInputStream in = file.newStream()) {
            in.seek(file.getLength() - END_BYTES);
            ByteBuffer end = ByteBuffer.wrap(in.readNBytes(END_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            if (end.getInt(Integer.BYTES) != MAGIC) {
                return false;
            }
            in.seek(file.getLength() - END_BYTES - end.getInt(0));
            for (RowGroup rows : Util.readFileMetaData(in).getRow_groups()) {
                for (ColumnChunk column : rows.getColumns()) {
                    if (!areIntact(in, column.getMeta_data())) {
                        return false;
                    }
                }
            }
            return true;
        }
    }

    private static boolean areIntact(SeekableInputStream in, ColumnMetaData column) throws IOException {
        long dictionary = column.getDictionary_page_offset();
        long data = column.getData_page_offset();
        in.seek(dictionary > 0 && (dictionary < data || data == 0) ? dictionary : data);
        long endPosition = in.getPos() + column.getTotal_compressed_size();
        while (in.getPos() < endPosition) {
            PageHeader page = Util.readPageHeader(in);
            CRC32 crc = new CRC32();
            crc.update(in.readNBytes(page.getCompressed_page_size()));
            if (page.isSetCrc() && page.getCrc() != (int) crc.getValue()) {
                return false;
            }
        }
        return in.getPos() == endPosition;
    }
}
