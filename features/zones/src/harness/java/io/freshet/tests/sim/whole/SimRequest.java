// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.SlicedRecords;
import io.freshet.tests.sim.CountedBytes;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A client's request at a broker. Its frame is overwritten when the request has ended and all references are released. */
final class SimRequest implements KafkaRequest {
    private final SimConnection connection;
    private final RequestHeader header;
    private final CountedBytes frame;
    private final AbstractRequest body;
    private final long receivedNanos;
    private final CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
    private boolean hasEnded;

    SimRequest(SimConnection connection, AbstractRequest sent, long receivedNanos) {
        this.connection = connection;
        this.header = new RequestHeader(sent.apiKey(), sent.version(), connection.id(), 0);
        this.frame = new CountedBytes(sent.serialize().buffer());
        this.body = AbstractRequest.parseRequest(sent.apiKey(), sent.version(), new ByteBufferAccessor(frame.view()))
                .request;
        this.receivedNanos = receivedNanos;
    }

    CompletableFuture<AbstractResponse> response() {
        return response;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean isFrameHeld() {
        return frame.isHeld();
    }

    @Override
    public RequestHeader header() {
        return header;
    }

    @Override
    public AbstractRequest body() {
        return body;
    }

    @Override
    public KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public String listenerName() {
        return "PLAINTEXT";
    }

    @Override
    public String clientZone() {
        return connection.zone();
    }

    @Override
    public String connectionId() {
        return connection.id();
    }

    @Override
    public RequestContext context() {
        return new RequestContext(
                header,
                connectionId(),
                clientAddress(),
                principal(),
                new ListenerName(listenerName()),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    @Override
    public long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        frame.retain();
        return new Part(part.slice(), frame);
    }

    private record Part(ByteBuffer bytes, CountedBytes frame) implements SharedBytes {
        @Override
        public ByteBuffer view() {
            return bytes.duplicate();
        }

        @Override
        public int sizeBytes() {
            return bytes.remaining();
        }

        @Override
        public SharedBytes retain() {
            frame.retain();
            return this;
        }

        @Override
        public void release() {
            frame.release();
        }
    }

    @Override
    public void respond(AbstractResponse given) {
        if (given instanceof FetchResponse fetched) {
            fetched.data()
                    .responses()
                    .forEach(topic -> topic.partitions().forEach(partition -> {
                        if (partition.records() instanceof SlicedRecords slices) {
                            partition.setRecords(copyAndRelease(slices));
                        }
                    }));
        }
        end();
        response.complete(given);
    }

    private static MemoryRecords copyAndRelease(SlicedRecords records) {
        ByteBuffer copy = ByteBuffer.allocate(records.sizeInBytes());
        records.slices().forEach(slice -> copy.put(slice.view()));
        records.release();
        return MemoryRecords.readableRecords(copy.flip());
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        throw new IllegalStateException("No simulated client uses acks=0");
    }

    @Override
    public void pause(long ms) {}

    @Override
    public void whenDisconnected(Runnable action) {
        connection.whenClosed(action);
    }

    @Override
    public void disconnect(String reason) {
        end();
        connection.close(reason);
    }

    private void end() {
        connection.check(!hasEnded, "A " + header.apiKey() + " request was ended twice");
        hasEnded = true;
        frame.release();
    }
}
