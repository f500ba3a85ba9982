// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The owner's end: reads what relays deliver, and passes the messages to a handler. Thread-safe. */
public final class RelayReceiver {
    private final ReceivingSession.Host host;
    private final Map<Integer, Sender> senders = new ConcurrentHashMap<>();

    /** Handles messages. It is called at most once per message, in the order of each relay, and must not block. */
    public interface Handler {
        /** @param message valid until the result completes, or as long as it is retained */
        CompletableFuture<ByteBuffer> handle(SharedBytes message);
    }

    public RelayReceiver(RelayParts parts, Handler handler) {
        this(parts, handler, RelayObserver.NONE);
    }

    RelayReceiver(RelayParts parts, Handler handler, RelayObserver observer) {
        this.host = new ReceivingSession.Host(parts, handler, observer, new AtomicLong());
        parts.calls().serve(BrokerCalls.Subject.RELAY, this::serve);
    }

    /** The memory of deliveries that are being read, or whose messages do not all have a result. */
    public long heldBytes() {
        return host.heldBytes().get();
    }

    private CompletableFuture<ByteBuffer> serve(ByteBuffer request) {
        RelayCall call = RelayCall.decode(request.duplicate());
        long brokerEpoch = host.parts().brokerEpoch();
        if (call.ownerEpoch() != brokerEpoch) {
            // The previous process may have handled this call already.
            return CompletableFuture.completedFuture(new RelayReply(brokerEpoch, 0, false, 0, List.of()).encode());
        }
        Sender sender = senders.computeIfAbsent(call.session().relayId(), id -> new Sender());
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        sender.serial.execute(() -> {
            try {
                sender.sessionOf(call.session()).serve(call, response);
            } catch (RuntimeException | OutOfMemoryError e) {
                response.completeExceptionally(e);
            }
        });
        return response;
    }

    /** One relay. Its latest session is kept for good, so that a late call of an earlier one is always recognized. */
    private final class Sender {
        private final Serial serial = new Serial(host.parts());
        private @Nullable ReceivingSession current;

        ReceivingSession sessionOf(RelayCall.Session id) {
            if (current != null && id.precedes(current.id())) {
                throw new FreshetException(ErrorKind.FENCED, id + " was replaced by " + current.id());
            }
            if (current != null && current.id().equals(id)) {
                return current;
            }
            if (current != null) {
                current.dropUnhandled();
            }
            current = new ReceivingSession(host, serial, id);
            return current;
        }
    }
}
