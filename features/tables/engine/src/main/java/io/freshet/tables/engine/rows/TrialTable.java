// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

/** A copy of a table on which writing has no effect and needs no store: files are discarded, and commits stay in memory. */
public final class TrialTable {
    private TrialTable() {}

    /** The copy reads the existing files of {@code table}. */
    public static Table of(Table table) {
        return new BaseTable(new Operations(table), table.name());
    }

    static boolean isTrial(Table table) {
        return table.io() instanceof DiscardingFiles;
    }

    /** How often {@code trial} has opened an existing file, which is its only access to the store. */
    public static long readCount(Table trial) {
        return ((DiscardingFiles) trial.io()).reads.get();
    }

    private static final class Operations implements TableOperations {
        private final FileIO files;
        private final LocationProvider locations;
        private TableMetadata metadata;

        Operations(Table table) {
            files = new DiscardingFiles(table.io(), new AtomicLong());
            locations = table.locationProvider();
            metadata = ((HasTableOperations) table).operations().current();
        }

        @Override
        public TableMetadata current() {
            return metadata;
        }

        @Override
        public TableMetadata refresh() {
            return metadata;
        }

        @Override
        public void commit(TableMetadata base, TableMetadata next) {
            metadata = next;
        }

        @Override
        public FileIO io() {
            return files;
        }

        @Override
        public String metadataFileLocation(String fileName) {
            return metadata.location() + "/metadata/" + fileName;
        }

        @Override
        public LocationProvider locationProvider() {
            return locations;
        }
    }

    private record DiscardingFiles(FileIO existing, AtomicLong reads) implements FileIO {
        @Override
        public InputFile newInputFile(String location) {
            reads.incrementAndGet();
            return existing.newInputFile(location);
        }

        @Override
        public OutputFile newOutputFile(String location) {
            return new DiscardedFile(location, this);
        }

        @Override
        public void deleteFile(String location) {}
    }

    private record DiscardedFile(String location, FileIO existing) implements OutputFile {
        @Override
        public PositionOutputStream create() {
            return new PositionOutputStream() {
                private long position;

                @Override
                public long getPos() {
                    return position;
                }

                @Override
                public void write(int value) {
                    position++;
                }

                @Override
                public void write(byte[] bytes, int start, int length) {
                    position += length;
                }
            };
        }

        @Override
        public PositionOutputStream createOrOverwrite() {
            return create();
        }

        @Override
        public InputFile toInputFile() {
            return existing.newInputFile(location);
        }
    }
}
