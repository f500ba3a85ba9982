// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestWatch;
import io.freshet.protocol.ResponseMemory;
import io.freshet.protocol.WriteKind;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Passes every call to another request. Subclasses override what they change. */
public abstract class DelegatingRequest implements KafkaRequest {
    private final KafkaRequest delegate;

    protected DelegatingRequest(KafkaRequest delegate) {
        this.delegate = delegate;
    }

    @Override
    public RequestHeader header() {
        return delegate.header();
    }

    @Override
    public AbstractRequest body() {
        return delegate.body();
    }

    @Override
    public KafkaPrincipal principal() {
        return delegate.principal();
    }

    @Override
    public InetAddress clientAddress() {
        return delegate.clientAddress();
    }

    @Override
    public String listenerName() {
        return delegate.listenerName();
    }

    @Override
    public boolean isRelayed() {
        return delegate.isRelayed();
    }

    @Override
    public String clientZone() {
        return delegate.clientZone();
    }

    @Override
    public String connectionId() {
        return delegate.connectionId();
    }

    @Override
    public RequestContext context() {
        return delegate.context();
    }

    @Override
    public long receivedNanos() {
        return delegate.receivedNanos();
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        return delegate.retainedPart(part);
    }

    @Override
    public ResponseMemory.Account responseMemory() {
        return delegate.responseMemory();
    }

    @Override
    public void respond(AbstractResponse response) {
        delegate.respond(response);
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        delegate.respondNothing(effect);
    }

    @Override
    public void pause(long ms) {
        delegate.pause(ms);
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        delegate.runOnEventLoop(task);
    }

    @Override
    public void runMetered(Runnable handler) {
        delegate.runMetered(handler);
    }

    @Override
    public void resume(Runnable task) {
        delegate.resume(task);
    }

    @Override
    public void whenDisconnected(Runnable action) {
        delegate.whenDisconnected(action);
    }

    @Override
    public boolean isDisconnected() {
        return delegate.isDisconnected();
    }

    @Override
    public void disconnect(String reason) {
        delegate.disconnect(reason);
    }

    @Override
    public boolean mayChangePartitions(int count) {
        return delegate.mayChangePartitions(count);
    }

    @Override
    public void markAsBulk(int maxFrameBytes) {
        delegate.markAsBulk(maxFrameBytes);
    }

    @Override
    public void writes(WriteKind kind) {
        delegate.writes(kind);
    }

    @Override
    public RequestWatch watch() {
        return delegate.watch();
    }
}
