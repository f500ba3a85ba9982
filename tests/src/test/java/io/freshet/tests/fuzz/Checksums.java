// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import static io.freshet.storage.format.ObjectFormat.BLOCK_HEADER_BYTES;
import static io.freshet.storage.format.ObjectFormat.FOOTER_BYTES;
import static io.freshet.storage.format.ObjectFormat.HEADER_BYTES;
import static io.freshet.storage.format.ObjectFormat.INDEX_ENTRY_BYTES;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Repairs the checksums and total sizes of mutated inputs, so that they reach the code after those checks. */
public final class Checksums {
    private Checksums() {}

    /** A data object or a WAL slot. State blocks and record batches keep their checksums. */
    static void repairObject(ByteBuffer object) {
        int footer = object.limit() - FOOTER_BYTES;
        if (footer < HEADER_BYTES) {
            return;
        }
        put(object, 28, 0, 28);
        long index = footer - (long) object.getInt(footer + 40) * INDEX_ENTRY_BYTES;
        for (long entry = index; entry >= 0 && entry < footer; entry += INDEX_ENTRY_BYTES) {
            long block = object.getLong((int) entry + 24);
            long end = block + object.getInt((int) entry + 48);
            put(object, entry + 52, block + BLOCK_HEADER_BYTES, end);
            put(object, block + 24, block + BLOCK_HEADER_BYTES, end);
            put(object, block + 28, block, block + 28);
        }
        object.putLong(footer + 16, object.limit()).putLong(footer + 32, index);
        put(object, footer + 48, object.getLong(footer + 24), index);
        put(object, footer + 52, index, footer);
        put(object, footer + 56, footer, footer + 56);
    }

    public static void repairMirrorObject(ByteBuffer object) {
        if (object.limit() >= 104) {
            object.putLong(88, object.limit() - 104);
            put(object, 96, 104, object.limit());
            put(object, 100, 0, 100);
        }
    }

    /** Does nothing if a position is out of range. */
    private static void put(ByteBuffer bytes, long position, long start, long end) {
        if (position >= 0
                && position <= bytes.limit() - Integer.BYTES
                && start >= 0
                && start <= end
                && end <= bytes.limit()) {
            CRC32C crc = new CRC32C();
            crc.update(bytes.slice((int) start, (int) (end - start)));
            bytes.putInt((int) position, (int) crc.getValue());
        }
    }
}
