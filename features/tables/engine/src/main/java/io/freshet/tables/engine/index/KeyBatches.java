// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Turns;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.KeyTexts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.rocksdb.RocksDBException;

/** Reads the keys of a file in batches of bounded size, each sorted as the index stores them. */
final class KeyBatches {
    private static final int KEYS = 32_768;

    /** Only messages use the text. */
    private static final int MAX_TEXT_CHARS = 100;

    /** @param position of its row in the file */
    record Key(byte[] bytes, String text, int position) {}

    @FunctionalInterface
    interface Reader {
        /** @param rows how many rows of the file the batch covers, including those without a key in it */
        void accept(List<Key> keys, int rows) throws RocksDBException;
    }

    private KeyBatches() {}

    /**
     * Skips rows whose key is null.
     *
     * @param isWanted tests a position
     */
    static void read(Table table, ContentFile<?> file, KeyTexts texts, IntPredicate isWanted, Reader reader)
            throws IOException, RocksDBException {
        Turns turns = new Turns();
        List<Key> keys = new ArrayList<>();
        int position = 0;
        try (CloseableIterable<Record> rows = FileRows.open(table, file, texts.columns())) {
            for (Record row : rows) {
                String text = isWanted.test(position) ? texts.textOf(row) : null;
                if (text != null) {
                    keys.add(new Key(IndexKeys.ofText(text), abbreviate(text), position));
                }
                position++;
                turns.step();
                if (position % KEYS == 0) {
                    reader.accept(sorted(keys), KEYS);
                    keys.clear();
                }
            }
        }
        if (position != file.recordCount()) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The file " + file.location() + " has " + position + " rows, but the table " + table.name()
                            + " expects " + file.recordCount()
                            + ". Restore the file, or undo the commit that added it with freshet table rollback");
        }
        reader.accept(sorted(keys), position % KEYS);
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS) + "...";
    }

    private static List<Key> sorted(List<Key> keys) {
        keys.sort((a, b) -> Arrays.compareUnsigned(a.bytes, b.bytes));
        return keys;
    }
}
