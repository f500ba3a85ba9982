// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** After a rollback, the RocksDB of the previous release reads what this one has written. Some of its encodings occur only in large files. */
@Slow.Cluster
@NullMarked
class ReleasedRocksDbST {
    private static final int ROWS = 50_000;

    @TempDir
    Path directory;

    @Test
    void readsTheMetadataStateAndKeyIndexes() throws Exception {
        Path manifests = Files.createDirectory(directory.resolve("manifests"));
        Path keys = directory.resolve("keys");
        writeMetadataState(manifests);
        writeKeyIndex(keys);

        String output = ReleasedBuild.last()
                .runProgram(Path.of("clients/CountRocksDbRows.java"), List.of(manifests.toString(), keys.toString()));

        assertThat(output.lines().filter(line -> line.startsWith("rows: ")))
                .containsExactly("rows: " + ROWS, "rows: " + ROWS);
    }

    private static void writeMetadataState(Path directory) throws Exception {
        Class<?> tables = Class.forName("io.freshet.metadata.state.RocksTables");
        Class<?> table = Class.forName("io.freshet.metadata.state.Table");
        try (AutoCloseable open =
                (AutoCloseable) method(tables, "open", Path.class).invoke(null, directory)) {
            Object family = method(tables, "family", table).invoke(open, table.getEnumConstants()[0]);
            fill((RocksDB) method(tables, "db").invoke(open), (ColumnFamilyHandle) family);
        }
    }

    private static void writeKeyIndex(Path directory) throws Exception {
        Class<?> type = Class.forName("io.freshet.tables.engine.index.IndexMemory");
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        try (AutoCloseable memory = (AutoCloseable) constructor.newInstance();
                Options options = (Options) method(type, "newOptions").invoke(memory);
                RocksDB db = RocksDB.open(options.setCreateIfMissing(true), directory.toString())) {
            fill(db, db.getDefaultColumnFamily());
        }
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = type.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    private static void fill(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
        for (long row = 0; row < ROWS; row++) {
            db.put(family, ByteBuffer.allocate(16).putLong(7).putLong(row * 100).array(), new byte[60]);
        }
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush, family);
        }
    }
}
