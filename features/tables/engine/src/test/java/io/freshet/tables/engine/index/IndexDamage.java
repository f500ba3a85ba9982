// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** Injects incorrect entries into a closed key index. */
public final class IndexDamage {
    private IndexDamage() {}

    /** Gives each of two keys the position of the other, in the only index below {@code root}. */
    public static void swap(Path root, Object one, Object other) throws IOException, RocksDBException {
        Path directory;
        try (Stream<Path> files = Files.walk(root)) {
            directory = files.filter(file -> file.endsWith("CURRENT"))
                    .findFirst()
                    .orElseThrow()
                    .getParent();
        }
        List<byte[]> keys = List.of(IndexKeys.encode(List.of(one)), IndexKeys.encode(List.of(other)));
        try (IndexMemory memory = new IndexMemory();
                IndexStore store = IndexStore.open(requireNonNull(directory), memory, false);
                IndexStore.View view = store.newView();
                IndexStore.Batch batch = store.newBatch()) {
            for (int i = 0; i < 2; i++) {
                IndexStore.Entry entry = requireNonNull(store.get(keys).get(1 - i));
                batch.put(keys.get(i), entry.file(), entry.position());
            }
            batch.write(view.state().header());
        }
    }
}
