// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.metadata.RegistryCommit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The rows of {@link Table#REGISTRY} plus unwritten changes, and their encoding. Metadata thread. */
public final class RegistryRows {
    static final byte[] HEAD = {0};
    private static final byte ENTRY = 1;
    private static final byte CHECKSUM = 2;

    private final RowOverlay rows;

    RegistryRows(RowOverlay rows) {
        this.rows = rows;
    }

    public long revision() {
        byte[] head = rows.get(Table.REGISTRY, HEAD);
        return head == null ? 0 : Rows.open(head).getLong();
    }

    /** The checksum of an applied commit; 0 if there is none. */
    public int checksum(long revision) {
        byte[] value = rows.get(Table.REGISTRY, checksumKey(revision));
        return value == null ? 0 : Rows.open(value).getInt();
    }

    void apply(RegistryCommit commit) {
        if (commit.revision() != revision() + 1) {
            return;
        }
        for (Change change : commit.changes()) {
            String value = change.value();
            if (value == null) {
                rows.delete(Table.REGISTRY, entryKey(change.key()));
            } else {
                rows.put(Table.REGISTRY, entryKey(change.key()), tagged((byte) 0, value));
            }
        }
        int checksum = commit.checksum();
        rows.put(
                Table.REGISTRY,
                checksumKey(commit.revision()),
                ByteBuffer.allocate(5).put((byte) 0).putInt(checksum).array());
        rows.put(
                Table.REGISTRY,
                HEAD,
                ByteBuffer.allocate(13)
                        .put((byte) 0)
                        .putLong(commit.revision())
                        .putInt(checksum)
                        .array());
    }

    static byte[] entryKey(String key) {
        return tagged(ENTRY, key);
    }

    /** The text in an entry's key or value. */
    static String text(byte[] tagged) {
        return new String(tagged, 1, tagged.length - 1, StandardCharsets.UTF_8);
    }

    static byte[] checksumKey(long revision) {
        return ByteBuffer.allocate(9).put(CHECKSUM).putLong(revision).array();
    }

    private static byte[] tagged(byte tag, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + utf8.length).put(tag).put(utf8).array();
    }
}
