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
 */
public record RelayMessage(List<SharedBytes> parts, int recordBytes, int heldBytes) {
    public static RelayMessage of(ByteBuffer bytes) {
        return new RelayMessage(List.of(SharedBytes.unpooled(bytes)), bytes.remaining(), bytes.remaining());
    }

    void retain() {
        parts.forEach(SharedBytes::retain);
    }

    void release() {
        parts.forEach(SharedBytes::release);
    }
}
