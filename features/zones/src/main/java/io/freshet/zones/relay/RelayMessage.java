// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.buffer.SharedBytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Bytes for an owner, which receives the parts concatenated.
 *
 * @param recordBytes how many of the bytes are records
 * @param heldBytes the memory that references to the parts keep alive
 * @param recordCount according to the batch headers, which are not validated yet
 */
public record RelayMessage(List<SharedBytes> parts, int recordBytes, int heldBytes, long recordCount) {
    public static RelayMessage of(ByteBuffer bytes) {
        return new RelayMessage(List.of(SharedBytes.unpooled(bytes)), bytes.remaining(), bytes.remaining(), 1);
    }

    void retain() {
        parts.forEach(SharedBytes::retain);
    }

    void release() {
        parts.forEach(SharedBytes::release);
    }
}
