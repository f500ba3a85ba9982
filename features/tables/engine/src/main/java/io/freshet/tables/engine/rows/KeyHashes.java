// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.formats.FormatModelRegistry;
import org.apache.iceberg.formats.ReadBuilder;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.TypeUtil;

/** The keys of equality delete files, as 64-bit hashes. Equal keys have equal hashes; different ones rarely do. Immutable. */
public final class KeyHashes {
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    public static final KeyHashes NONE = new KeyHashes(new long[0]);

    private final long[] sorted;

    private KeyHashes(long[] hashes) {
        Arrays.sort(hashes);
        sorted = hashes;
    }

    /** @param files written with the table's current columns */
    public static KeyHashes of(Table table, List<DeleteFile> files) {
        LongStream.Builder hashes = LongStream.builder();
        for (DeleteFile file : files) {
            Schema columns = TypeUtil.select(table.schema(), Set.copyOf(file.equalityFieldIds()));
            ReadBuilder<Record, ?> reader = FormatModelRegistry.readBuilder(
                    file.format(), Record.class, table.io().newInputFile(file));
            try (CloseableIterable<Record> keys = reader.project(columns).build()) {
                keys.forEach(key -> hashes.add(hash(key)));
            } catch (IOException | UncheckedIOException | NotFoundException e) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE, "Cannot read " + file.location() + ": " + e.getMessage(), e);
            }
        }
        return new KeyHashes(hashes.build().toArray());
    }

    private static long hash(Record key) {
        long hash = FNV_BASIS;
        for (int column = 0; column < key.size(); column++) {
            String text = KeyValues.text(KeyValues.comparable(key.get(column)));
            for (int i = 0; i < text.length(); i++) {
                hash = (hash ^ text.charAt(i)) * FNV_PRIME;
            }
            hash = (hash ^ ',') * FNV_PRIME;
        }
        return hash;
    }

    public boolean overlaps(KeyHashes other) {
        return Arrays.stream(other.sorted).anyMatch(hash -> Arrays.binarySearch(sorted, hash) >= 0);
    }

    public KeyHashes plus(KeyHashes other) {
        return new KeyHashes(LongStream.concat(Arrays.stream(sorted), Arrays.stream(other.sorted))
                .toArray());
    }
}
