// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fake;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.WriteKind;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A request that went through its bytes, as from the wire. It keeps how it ended and counts the references on its parts. */
public final class FakeRequest implements KafkaRequest {
    private volatile long pausedMs;
    private volatile Executor eventLoop = Runnable::run;
    /** Completion without a response, as with acks=0. */
    public static final String NOTHING = "nothing";

    private final RequestHeader header;
    private final AbstractRequest body;
    private final List<Object> ends = new CopyOnWriteArrayList<>();
    private final AtomicInteger references = new AtomicInteger();
    private final CompletableFuture<AbstractResponse> result = new CompletableFuture<>();
    private final CompletableFuture<String> disconnected = new CompletableFuture<>();
    private final List<CompletableFuture<?>> effects = new CopyOnWriteArrayList<>();

    private final List<WriteKind> writes = new CopyOnWriteArrayList<>();
    private final KafkaPrincipal principal;

    public FakeRequest(AbstractRequest request) {
        this(request, KafkaPrincipal.ANONYMOUS);
    }

    /** A request of a caller whose connection has proved to be {@code principal}. */
    public FakeRequest(AbstractRequest request, KafkaPrincipal principal) {
        this(request, principal, "test-client");
    }

    public FakeRequest(AbstractRequest request, KafkaPrincipal principal, String clientId) {
        this.principal = principal;
        this.header = new RequestHeader(request.apiKey(), request.version(), clientId, 1);
        this.body = AbstractRequest.parseRequest(request.apiKey(), request.version(), request.serialize()).request;
    }

    @Override
    public void writes(WriteKind kind) {
        writes.add(kind);
    }

    public List<WriteKind> writes() {
        return writes;
    }

    /** For a request that completed without a response, the future that later requests on its connection wait for. */
    public CompletableFuture<?> effect() {
        return effects.get(0);
    }

    public FakeRequest onEventLoop(Executor executor) {
        eventLoop = executor;
        return this;
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        eventLoop.execute(task);
    }

    public boolean hasResponse() {
        return result.isDone();
    }

    /** The single response, as the handler passed it. */
    public <T extends AbstractResponse> T response(Class<T> type) {
        if (ends.size() != 1) {
            throw new AssertionError(ends.size() + " ends of " + header + ": " + ends);
        }
        return type.cast(ends.get(0));
    }

    /** The response after a serialization round trip. */
    public CompletableFuture<AbstractResponse> response() {
        return result.thenApply(this::throughBytes);
    }

    private AbstractResponse throughBytes(AbstractResponse response) {
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(response.data(), header.apiVersion())
                .buffer();
        return AbstractResponse.parseResponse(header.apiKey(), new ByteBufferAccessor(bytes), header.apiVersion());
    }

    /** The reason of the disconnect. */
    public CompletableFuture<String> disconnected() {
        return disconnected;
    }

    /** How it ended: a response, {@link #NOTHING}, or the reason of a disconnect; more than one is a mistake. */
    public List<Object> ends() {
        return List.copyOf(ends);
    }

    /** References on parts of this request that are held now. */
    public int references() {
        return references.get();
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
        return principal;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public String listenerName() {
        return MemoryCluster.LISTENER;
    }

    @Override
    public RequestContext context() {
        return new RequestContext(
                header,
                connectionId(),
                clientAddress(),
                principal,
                new ListenerName(listenerName()),
                SecurityProtocol.PLAINTEXT,
                new ClientInformation("fake", "1"),
                false);
    }

    @Override
    public String connectionId() {
        return "127.0.0.1:9092-127.0.0.1:1-0";
    }

    @Override
    public long receivedNanos() {
        return 0;
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        return new CountedBytes(part.slice(), references);
    }

    @Override
    public void respond(AbstractResponse response) {
        end(response);
        result.complete(response);
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        end(NOTHING);
        effects.add(effect);
        result.completeExceptionally(new IllegalStateException("No answer"));
    }

    @Override
    public void whenDisconnected(Runnable action) {
        disconnected.thenRun(action);
    }

    @Override
    public void disconnect(String reason) {
        end(reason);
        disconnected.complete(reason);
    }

    private void end(Object how) {
        ends.add(how);
        if (ends.size() > 1) {
            throw new IllegalStateException("Ended more than once: " + header + " by " + ends);
        }
    }

    @Override
    public void pause(long ms) {
        pausedMs = Math.max(pausedMs, ms);
    }

    /** The pause requested for its connection. */
    public long pausedMs() {
        return pausedMs;
    }
}
