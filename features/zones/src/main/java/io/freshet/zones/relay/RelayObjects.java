// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.stream.ObjectKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a relay's objects, and deletes them in batches once their messages have results. Confined to the relay. */
final class RelayObjects {
    static final long DELETE_DELAY_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(RelayObjects.class);
    /** Includes PUTs that took too long and were abandoned, so it also bounds their memory. */
    private static final int MAX_PUTS = 8;

    private final RelayParts parts;
    private final Serial serial;
    private final Runnable onPutEnded;
    private final List<String> used = new ArrayList<>();
    private long nextNumber;
    private int puts;

    RelayObjects(RelayParts parts, Serial serial, Runnable onPutEnded) {
        this.parts = parts;
        this.serial = serial;
        this.onPutEnded = onPutEnded;
    }

    boolean isBusy() {
        return puts >= MAX_PUTS;
    }

    /** Writes the deliveries as one object, and gives each its range. */
    CompletableFuture<Void> write(List<Delivery> deliveries, int readTimeoutMs) {
        long number = nextNumber++;
        List<ByteBuffer> body = new ArrayList<>();
        List<OutgoingMessage> messages = new ArrayList<>();
        long position = 0;
        for (Delivery delivery : deliveries) {
            delivery.range = new RelayCall.Range(number, position, readTimeoutMs);
            position += delivery.sizeBytes;
            body.addAll(delivery.bytes);
            messages.addAll(delivery.messages);
        }
        messages.forEach(next -> next.message().retain()); // a message may fail while the PUT still reads it
        puts++;
        String key = ObjectKeys.relayKey(parts.brokerId(), parts.brokerEpoch(), number);
        CompletableFuture<Void> put = Serial.attempt(() -> parts.store().put(key, body));
        serial.when(put, (done, error) -> {
            puts--;
            messages.forEach(next -> next.message().release());
            serial.when(
                    CompletableFuture.allOf(
                            messages.stream().map(OutgoingMessage::result).toArray(CompletableFuture<?>[]::new)),
                    (results, failure) -> deleteLater(key));
            onPutEnded.run();
        });
        return put;
    }

    private void deleteLater(String key) {
        used.add(key);
        if (used.size() == 1) {
            serial.after(DELETE_DELAY_MS, this::deleteUsed);
        }
    }

    /** Never fails: {@link RelaySweeper} deletes what remains. */
    CompletableFuture<Void> deleteUsed() {
        List<String> keys = List.copyOf(used);
        used.clear();
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return Serial.attempt(() -> parts.store().delete(keys))
                .thenAccept(outcome -> {})
                .exceptionally(error -> {
                    LOG.debug("Failed to delete {} relay objects", keys.size(), error);
                    return null;
                });
    }
}
