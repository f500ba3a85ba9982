// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Sets up HTTP, with or without TLS, on the connections of a listener. Confined to the listener's event loop. */
final class HttpProtocol {
    /** Further clients wait before their handshake timeout starts. */
    private static final int MAX_HANDSHAKE_TASKS = 16;

    private final HttpConnection.Shared shared;
    private final @Nullable WebTls tls;
    private final Executor handshakes;
    private final AtomicInteger handshakeTasks = new AtomicInteger();

    /** @param handshakes runs the slow steps of TLS handshakes, and must be able to queue one for each active connection */
    HttpProtocol(HttpConnection.Shared shared, @Nullable WebTls tls, Executor handshakes) {
        this.shared = shared;
        this.tls = tls;
        this.handshakes = handshakes;
    }

    /** If so, a probe cannot be recognized before its connection is active. */
    boolean isEncrypted() {
        return tls != null;
    }

    /** Whether no connection should be activated now. */
    boolean isBacklogged() {
        return handshakeTasks.get() >= MAX_HANDSHAKE_TASKS;
    }

    /** How long a new connection may send nothing. */
    long silenceTimeoutMs() {
        return tls == null ? TimeUnit.SECONDS.toMillis(HttpConnection.HEAD_TIMEOUT_SECONDS) : tls.handshakeTimeoutMs();
    }

    /** @param onProgress runs on any thread when {@link #isBacklogged} may have changed */
    void activate(Channel channel, Runnable onProgress) {
        if (tls != null) {
            InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
            SslHandler handler = new SslHandler(
                    tls.newEngine(client.getAddress(), client.getPort()), false, task -> execute(task, onProgress));
            handler.setHandshakeTimeoutMillis(tls.handshakeTimeoutMs());
            channel.pipeline().addLast(new PlainRequestNotice()).addLast(handler);
        }
        RequestDecoder decoder = new RequestDecoder();
        channel.pipeline().addLast(decoder, new HttpResponseEncoder(), new HttpConnection(shared, decoder));
    }

    private void execute(Runnable task, Runnable onProgress) {
        handshakes.execute(() -> {
            try {
                task.run();
            } finally {
                handshakeTasks.decrementAndGet();
                onProgress.run();
            }
        });
        handshakeTasks.incrementAndGet(); // only if the task was not rejected
    }
}
