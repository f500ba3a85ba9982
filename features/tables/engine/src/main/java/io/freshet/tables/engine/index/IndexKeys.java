// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** The form in which the index stores keys: their {@linkplain RowKeys#text text}, or its SHA-256 if the text is long. */
public final class IndexKeys {
    private static final int MAX_TEXT_BYTES = 64;

    /** Does not occur in UTF-8. */
    private static final byte HASHED = (byte) 0xff;

    private IndexKeys() {}

    /** @param key from {@link RowKeys#keyOf} */
    public static byte[] encode(List<Object> key) {
        return ofText(RowKeys.text(key));
    }

    static byte[] ofText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= MAX_TEXT_BYTES) {
            return bytes;
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
            return ByteBuffer.allocate(1 + hash.length).put(HASHED).put(hash).array();
        } catch (NoSuchAlgorithmException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This Java runtime does not have SHA-256", e);
        }
    }
}
