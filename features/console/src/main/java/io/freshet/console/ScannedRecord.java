// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * As much of a record as {@link RecordScanner} keeps in memory.
 *
 * @param omittedHeaders how many headers follow those in {@code headers}
 */
record ScannedRecord(
        long offset,
        long timestampMs,
        @Nullable Prefix key,
        @Nullable Prefix value,
        List<Header> headers,
        int omittedHeaders) {

    /** The first bytes of a field of {@code size} bytes. */
    record Prefix(byte[] bytes, int size) {
        static boolean isCut(@Nullable Prefix prefix) {
            return prefix != null && prefix.bytes.length < prefix.size;
        }
    }

    record Header(Prefix name, @Nullable Prefix value) {}

    /** The value of the last header with this name; null if there is none. */
    byte @Nullable [] lastHeader(String name) {
        byte[] wanted = name.getBytes(StandardCharsets.UTF_8);
        for (int i = headers.size() - 1; i >= 0; i--) {
            Header header = headers.get(i);
            if (Arrays.equals(header.name.bytes, wanted)) {
                return header.value == null ? null : header.value.bytes;
            }
        }
        return null;
    }

    boolean isCut() {
        return omittedHeaders > 0
                || Prefix.isCut(key)
                || Prefix.isCut(value)
                || headers.stream().anyMatch(header -> Prefix.isCut(header.name) || Prefix.isCut(header.value));
    }
}
