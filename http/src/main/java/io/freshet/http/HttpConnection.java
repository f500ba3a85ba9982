// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.freshet.http.WebGate.Decision;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one connection, one at a time. A body is read only after the route's gate has admitted the head, and the next request
 * only after the socket has taken the whole response. Every phase has a timeout. Confined to the listener's event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** For the complete head of a request, from the previous response or the start of the connection. */
    static final int HEAD_TIMEOUT_SECONDS = 30;
    /** For each of the gate, the body, the handler and the response. */
    static final int TIMEOUT_SECONDS = 60;
    /** After this time, a client that is still sending or receiving yields its memory and its connection to others that need them. */
    static final int SLOW_SECONDS = 2;

    /** Extends the timeout of a large response. */
    static final int MIN_BYTES_PER_SECOND = 16 << 10;

    private static final int MAX_LINGER_SECONDS = 10;

    /**
     * What all connections of a listener share.
     *
     * @param probeResponses used for the response to a probe or scraper if {@code responses} is exhausted
     * @param streams produces the chunks of streamed bodies, and must be able to queue one for each active connection
     */
    record Shared(
            WebRoutes routes,
            CrossSiteCheck check,
            Consumer<WebRequest> proxyWarning,
            Connections connections,
            MemoryBudget bodies,
            MemoryBudget responses,
            MemoryBudget probeResponses,
            Executor streams) {}

    private enum Phase {
        HEAD,
        GATE,
        BODY,
        HANDLER,
        RESPONSE,
        /** Input is discarded for a moment: closing with unread input resets the connection, which can destroy the response. */
        LINGER,
        CLOSED
    }

    private final Shared shared;
    private final RequestDecoder decoder;
    private final List<Future<?>> timers = new ArrayList<>();
    private @Nullable ChannelHandlerContext context;
    private Phase phase = Phase.HEAD;
    private IncomingRequest head = IncomingRequest.NONE;
    private @Nullable RequestBody body;
    /** Sent after a small body has been skipped, which keeps the connection usable. */
    private @Nullable WebResponse deferredRejection;

    private boolean isRequestComplete;
    private boolean hasReadInput;

    HttpConnection(Shared shared, RequestDecoder decoder) {
        this.shared = shared;
        this.decoder = decoder;
    }

    /** Closes the connection immediately. An incomplete request gets {@code response} first, as far as the socket takes it. */
    void closeWith(WebResponse response) {
        if (phase == Phase.BODY || (phase == Phase.HEAD && decoder.isInRequest())) {
            respond(Objects.requireNonNullElse(deferredRejection, response));
        }
        abort();
    }

    /** Closes the socket immediately. A regular close would wait for TLS to flush to a client that may not read. */
    private void abort() {
        enter(Phase.CLOSED);
        dropBody();
        ChannelHandlerContext first = context().pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        shared.connections.add(this);
        awaitHead();
    }

    private void awaitHead() {
        after(SLOW_SECONDS, this::markSlow);
        after(HEAD_TIMEOUT_SECONDS, () -> closeWith(Rejections.SLOW_HEAD));
    }

    private void markSlow() {
        shared.connections.markSlow(this);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (phase != Phase.HEAD && phase != Phase.GATE && phase != Phase.BODY) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            respond(Rejections.malformed(part.decoderResult().cause()));
        } else if (part instanceof HttpRequest request) {
            onHead(request);
        } else if (part instanceof HttpContent content) {
            onContent(content);
        }
    }

    private void onHead(HttpRequest request) {
        if (!IncomingRequest.hasKnownFraming(request)) {
            respond(Rejections.malformed(null));
            return;
        }
        try {
            head = IncomingRequest.parse(context(), request, shared.routes);
        } catch (IllegalArgumentException e) {
            head = IncomingRequest.unparsed(request);
            respond(Rejections.MALFORMED_URL);
            return;
        }
        if (head.bodyBytes() > head.maxBodyBytes()) {
            respond(Rejections.bodyTooLarge(head));
            return;
        }
        enter(Phase.GATE);
        WebRequest requested = head.request();
        await(this::admit, failure -> new Decision(requested, failure), this::onPassage);
    }

    private CompletionStage<Decision> admit() {
        boolean isProbe = head.route().options().isProbe();
        shared.connections.recordRequest(context().channel(), isProbe);
        if (!isProbe) {
            shared.proxyWarning.accept(head.request());
        }
        Optional<WebResponse> rejection = isProbe ? Optional.empty() : rejection();
        return rejection.isPresent()
                ? CompletableFuture.completedFuture(new Decision(head.request(), rejection.get()))
                : head.route().gate().admit(head.request());
    }

    private Optional<WebResponse> rejection() {
        return shared.check
                .rejection(head.request())
                .or(() -> shared.connections.beginRequest(this) ? Optional.empty() : Optional.of(Rejections.BUSY));
    }

    private void onPassage(Decision decision) {
        head = head.admittedAs(decision.request());
        deferredRejection = decision.rejection();
        boolean isChunked = head.bodyBytes() == IncomingRequest.CHUNKED;
        boolean isBodySkippable = head.bodyBytes() == 0
                || (!isChunked && !head.expectsContinue() && head.bodyBytes() <= MemoryBudget.EXEMPT_BYTES);
        if (deferredRejection != null && !isBodySkippable) {
            respond(deferredRejection);
        } else if (isRequestComplete) {
            onRequest();
        } else {
            readBody(isChunked ? head.maxBodyBytes() : (int) head.bodyBytes());
        }
    }

    private void readBody(int maxBytes) {
        enter(Phase.BODY);
        if (maxBytes > 0) {
            Runnable tooSlow = () -> respond(Rejections.SLOW_BODY);
            after(SLOW_SECONDS, this::markSlow);
            after(TIMEOUT_SECONDS, tooSlow);
            if (deferredRejection == null) {
                body = new RequestBody(shared.bodies.newShare(head.isAuthenticated(), tooSlow), maxBytes);
                after(SLOW_SECONDS, body::markSlow);
            }
            if (head.expectsContinue()) {
                context().writeAndFlush(ResponseWriter.continueResponse());
            }
        }
        decoder.resume();
    }

    private void onContent(HttpContent content) {
        if (body != null && !body.isWithinLimit(content.content())) {
            respond(Rejections.bodyTooLarge(head));
        } else if (body != null && !body.append(content.content())) {
            respond(Rejections.TOO_MANY_BODIES);
        } else if (content instanceof LastHttpContent) {
            isRequestComplete = true;
            if (phase == Phase.BODY) {
                onRequest();
            }
        }
    }

    private void onRequest() {
        if (deferredRejection != null) {
            respond(deferredRejection);
            return;
        }
        // The handler holds the body until it completes, even if the connection is closed before.
        RequestBody held = body;
        body = null;
        WebRequest request = held == null ? head.request() : head.request().withBody(held.finish());
        enter(Phase.HANDLER);
        await(() -> head.route().handler().handle(request), failure -> failure, response -> {
            if (held != null) {
                held.release();
            }
            respond(response);
        });
    }

    /** Calls {@code next} exactly once, on the event loop, with the result of {@code step} or with what replaces a failure or a timeout. */
    private <T> void await(Supplier<CompletionStage<T>> step, Function<WebResponse, T> failed, Consumer<T> next) {
        ChannelHandlerContext ctx = context();
        String operation = head.request().method() + " " + head.route().template();
        CompletableFuture<T> result = CompletableFuture.completedFuture(null)
                .thenCompose(ignored -> step.get())
                .exceptionally(error -> {
                    LOG.error("HTTP {} failed", operation, error);
                    return failed.apply(Rejections.INTERNAL_ERROR);
                });
        if (result.isDone()) {
            result.thenAccept(value -> proceed(next, value));
            return;
        }
        Future<?> timeout = ctx.executor()
                .schedule(() -> result.complete(failed.apply(Rejections.TIMED_OUT)), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        result.thenAcceptAsync(
                value -> {
                    timeout.cancel(false);
                    proceed(next, value);
                },
                ctx.executor());
    }

    private <T> void proceed(Consumer<T> next, T value) {
        try {
            next.accept(value);
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to respond to an HTTP request for {}", head.route().template(), e);
            abort();
        }
    }

    private void respond(WebResponse webResponse) {
        dropBody();
        if (phase == Phase.CLOSED) {
            return;
        }
        boolean wasHandled = phase == Phase.HANDLER;
        enter(Phase.RESPONSE);
        shared.connections.endRequest(this);
        boolean isKeptAlive = head.isKeptAlive() && isRequestComplete && shared.connections.keepAlive(this);
        WebResponse response = complete(webResponse, wasHandled);
        StreamedBody stream = ResponseWriter.streamOf(head, response);
        boolean hasMemory = stream == null
                ? trySend(response, isKeptAlive)
                : tryStream(response, stream, isKeptAlive && head.acceptsChunks());
        if (!hasMemory) {
            trySend(complete(Rejections.tooManyResponses(head), wasHandled), isKeptAlive); // exempt from the budget
        }
    }

    private WebResponse complete(WebResponse response, boolean wasHandled) {
        return Rejections.withRetryAfter(shared.routes.converted(head.request(), response), head, wasHandled);
    }

    private boolean trySend(WebResponse webResponse, boolean isKeptAlive) {
        FullHttpResponse response = ResponseWriter.response(head, webResponse, isKeptAlive);
        int sizeBytes = response.content().readableBytes();
        MemoryBudget.Share share = reserve(sizeBytes).orElse(null);
        if (share == null) {
            response.release();
            return false;
        }
        after(SLOW_SECONDS, () -> markSlow(share));
        after(responseTimeoutSeconds(sizeBytes), this::abort);
        whenSent(context().writeAndFlush(response), share, isKeptAlive);
        return true;
    }

    private boolean tryStream(WebResponse response, StreamedBody stream, boolean isKeptAlive) {
        boolean isCompressed = ResponseWriter.takesGzip(head);
        MemoryBudget.Share share =
                reserve(BodyChunks.memoryBytes(stream, isCompressed)).orElse(null);
        if (share == null) {
            return false;
        }
        context().write(ResponseWriter.headOfStream(head, response, isKeptAlive));
        ResponseStream sender = new ResponseStream(context(), new BodyChunks(stream, isCompressed), shared.streams);
        whenSent(sender.start(() -> markSlow(share), this::abort), share, isKeptAlive);
        return true;
    }

    static long responseTimeoutSeconds(long sizeBytes) {
        return Math.max(TIMEOUT_SECONDS, sizeBytes / MIN_BYTES_PER_SECOND);
    }

    private void markSlow(MemoryBudget.Share response) {
        response.markSlow();
        markSlow();
    }

    private void whenSent(ChannelFuture sending, MemoryBudget.Share share, boolean isKeptAlive) {
        sending.addListener(written -> {
            share.release();
            if (!written.isSuccess()) {
                abort();
            } else if (phase == Phase.RESPONSE) {
                onSent(isKeptAlive);
            }
        });
    }

    private Optional<MemoryBudget.Share> reserve(long bytes) {
        return reserve(shared.responses, bytes)
                .or(() -> head.route().options().isProbe() ? reserve(shared.probeResponses, bytes) : Optional.empty());
    }

    private Optional<MemoryBudget.Share> reserve(MemoryBudget budget, long bytes) {
        MemoryBudget.Share share = budget.newShare(head.isAuthenticated(), this::abort);
        return share.growTo(bytes) ? Optional.of(share) : Optional.empty();
    }

    private void onSent(boolean isKeptAlive) {
        if (isKeptAlive) {
            enter(Phase.HEAD);
            head = IncomingRequest.NONE;
            deferredRejection = null;
            isRequestComplete = false;
            awaitHead();
            decoder.resume();
        } else if (isRequestComplete) {
            enter(Phase.CLOSED);
            context().close();
        } else {
            enter(Phase.LINGER);
            after(SLOW_SECONDS, this::markSlow);
            after(MAX_LINGER_SECONDS, this::abort);
            closeWhenSilent();
            decoder.discardInput();
            if (!head.isKeptAlive() && context().channel() instanceof DuplexChannel socket) {
                socket.shutdownOutput(); // such a client may read until the end of the stream
            }
        }
    }

    private void closeWhenSilent() {
        hasReadInput = false;
        after(1, () -> {
            if (hasReadInput) {
                closeWhenSilent();
            } else {
                context().close();
            }
        });
    }

    /** Stops reading; the phases that read resume the decoder. A closed connection stays closed. */
    private void enter(Phase next) {
        timers.forEach(timer -> timer.cancel(false));
        timers.clear();
        shared.connections.markProgress(this);
        decoder.pause();
        if (phase != Phase.CLOSED) {
            phase = next;
        }
    }

    /** Runs {@code action} unless the phase ends before. */
    private void after(long seconds, Runnable action) {
        if (phase != Phase.CLOSED) {
            timers.add(context().executor().schedule(action, seconds, TimeUnit.SECONDS));
        }
    }

    private void dropBody() {
        if (body != null) {
            body.release();
            body = null;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        hasReadInput = true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        enter(Phase.CLOSED);
        dropBody();
        shared.connections.remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("HTTP connection failed", cause);
        ctx.close();
    }
}
