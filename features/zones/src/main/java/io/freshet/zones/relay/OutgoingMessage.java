// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A message on the relay. It holds a reference to its bytes until its result completes. */
record OutgoingMessage(
        RelayConnection connection, int ownerId, RelayMessage message, CompletableFuture<ByteBuffer> result) {
    int sizeBytes() {
        return message.parts().stream().mapToInt(SharedBytes::sizeBytes).sum();
    }

    /** @param kind UNAVAILABLE if the owner certainly never handles the message, and INDETERMINATE otherwise */
    void fail(ErrorKind kind, String reason) {
        connection.failed(ownerId);
        String outcome = kind == ErrorKind.UNAVAILABLE ? "were not appended" : "may have been appended";
        result.completeExceptionally(new FreshetException(
                kind,
                "Failed to relay records to broker " + ownerId + ": " + reason + ". They " + outcome + "; retry"));
    }
}
