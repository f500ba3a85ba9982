// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.formats.FormatModelRegistry;
import org.apache.iceberg.formats.ReadBuilder;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DeleteSchemaUtil;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.IOUtil;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.iceberg.util.ContentFileUtil;

/** Streams the content of position delete files and deletion vectors. Each file is opened once. */
public final class StoredPositions {
    private StoredPositions() {}

    /** Receives deleted positions. It must check whether {@code delete} applies to the data file. */
    @FunctionalInterface
    public interface Reader {
        void accept(DeleteFile delete, String dataFile, long position);
    }

    public static void read(FileIO io, Collection<DeleteFile> deletes, Reader reader) throws IOException {
        Map<String, List<DeleteFile>> vectors = new LinkedHashMap<>();
        for (DeleteFile delete : deletes) {
            if (ContentFileUtil.isDV(delete)) {
                vectors.computeIfAbsent(delete.location(), any -> new ArrayList<>())
                        .add(delete);
            } else {
                readFile(io, delete, reader);
            }
        }
        for (List<DeleteFile> ofFile : vectors.values()) {
            readVectors(io, ofFile, reader);
        }
    }

    private static void readFile(FileIO io, DeleteFile delete, Reader reader) throws IOException {
        ReadBuilder<Record, ?> file =
                FormatModelRegistry.readBuilder(delete.format(), Record.class, io.newInputFile(delete));
        try (CloseableIterable<Record> rows =
                file.project(DeleteSchemaUtil.pathPosSchema()).reuseContainers().build()) {
            for (Record row : rows) {
                reader.accept(delete, row.get(0).toString(), (long) row.get(1));
            }
        }
    }

    private static void readVectors(FileIO io, List<DeleteFile> ofFile, Reader reader) throws IOException {
        ofFile.sort(Comparator.comparing(DeleteFile::contentOffset));
        try (SeekableInputStream in = io.newInputFile(ofFile.get(0)).newStream()) {
            for (DeleteFile vector : ofFile) {
                byte[] bytes = new byte[Math.toIntExact(vector.contentSizeInBytes())];
                in.seek(vector.contentOffset());
                IOUtil.readFully(in, bytes, 0, bytes.length);
                PositionDeleteIndex.deserialize(bytes, vector)
                        .forEach(position -> reader.accept(vector, vector.referencedDataFile(), position));
            }
        }
    }
}
