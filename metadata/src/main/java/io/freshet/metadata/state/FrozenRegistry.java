// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.registry.RegistryStore.Entry;
import io.freshet.metadata.RegistryView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The schema registry in a RocksDB snapshot. Used by one thread at a time. */
final class FrozenRegistry implements RegistryView {
    private final FrozenTables tables;
    private final long revision;
    private final int checksum;
    private boolean isClosed;

    private FrozenRegistry(FrozenTables tables, ByteBuffer head) {
        this.tables = tables;
        this.revision = head.getLong();
        this.checksum = head.getInt();
    }

    static RegistryView of(ManifestStore store) {
        if (!store.exists(Table.REGISTRY)) {
            return EMPTY;
        }
        FrozenTables tables = store.freezeForLookUps();
        try {
            byte[] head = tables.get(Table.REGISTRY, List.of(RegistryRows.HEAD)).get(0);
            if (head != null) {
                return new FrozenRegistry(tables, Rows.open(head));
            }
        } catch (RuntimeException e) {
            tables.close();
            throw e;
        }
        tables.close();
        return EMPTY;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public int checksum() {
        return checksum;
    }

    @Override
    public int checksum(long earlier) {
        requireOpen();
        byte[] value = tables.get(Table.REGISTRY, List.of(RegistryRows.checksumKey(earlier)))
                .get(0);
        return value == null ? 0 : Rows.open(value).getInt();
    }

    @Override
    public @Nullable String get(String key) {
        requireOpen();
        byte[] value =
                tables.get(Table.REGISTRY, List.of(RegistryRows.entryKey(key))).get(0);
        return value == null ? null : RegistryRows.text(value);
    }

    @Override
    public List<Entry> scan(String prefix, String after, int limit) {
        requireOpen();
        byte[] first = RegistryRows.entryKey(prefix);
        byte[] next = RegistryRows.entryKey(after + '\0');
        List<Entry> found = new ArrayList<>();
        tables.scan(Table.REGISTRY, rows -> {
            rows.seek(Arrays.compareUnsigned(first, next) < 0 ? next : first);
            for (; found.size() < limit && rows.isValid(); rows.next()) {
                byte[] key = rows.key();
                if (key.length < first.length || !Arrays.equals(key, 0, first.length, first, 0, first.length)) {
                    break;
                }
                found.add(new Entry(RegistryRows.text(key), RegistryRows.text(rows.value())));
            }
        });
        return found;
    }

    /** The use of a released native handle would end the process. */
    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("The schema registry view is closed");
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            tables.close();
        }
    }
}
