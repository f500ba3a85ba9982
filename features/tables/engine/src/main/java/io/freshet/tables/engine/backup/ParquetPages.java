// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.backup;

import io.freshet.tables.engine.rows.ParquetFooter;
import java.io.IOException;
import java.util.Optional;
import java.util.zip.CRC32;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Util;

/** Verifies a Parquet file without decoding its rows. The format has checksums only for the contents of pages. */
final class ParquetPages {
    private ParquetPages() {}

    static boolean areIntact(InputFile file) throws IOException {
        try (SeekableInputStream in = file.newStream()) {
            Optional<FileMetaData> footer = ParquetFooter.read(file, in);
            if (footer.isEmpty()) {
                return false;
            }
            for (RowGroup rows : footer.get().getRow_groups()) {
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
