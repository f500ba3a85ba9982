// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import io.freshet.common.runtime.Threads;
import io.freshet.rpc.SendFailure.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread around Kafka's network client. Requests to one node are sent in order and at most once, over one connection that is opened
 * on demand. Thread-safe. Futures complete on the loop's thread, so their dependents must not block.
 */
public final class SendLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SendLoop.class);
    private static final long IDLE_POLL_MS = 1_000;
    /** No network event marks the end of a throttle time or of a connection timeout. */
    private static final long UNSENT_POLL_MS = 50;

    private static final Duration BACKOFF_AFTER_ERROR = Duration.ofMillis(100);

    private final KafkaClient client;
    private final Time time;
    private final int requestTimeoutMs;
    private final AbstractRequest.@Nullable Builder<?> greeting;
    private final Thread thread;
    private final Queue<Call<?>> submitted = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;
    /** Guarded by this. */
    private long nextSequence;

    // Only the thread uses these.
    private final Set<String> nodeIds = new HashSet<>();
    /** For each connection that has carried the greeting, whether its response has arrived. */
    private final Map<String, Boolean> greeted = new HashMap<>();

    private final Map<Node, Queue<Call<?>>> unsent = new HashMap<>();
    private final NavigableSet<Call<?>> pending = new TreeSet<>(
            Comparator.<Call<?>>comparingLong(call -> call.deadlineMs).thenComparingLong(call -> call.sequence));

    /** How long after its submission a request fails while it is unsent, and once it is sent. The connection stays open. */
    public record Timeouts(long unsentMs, long sentMs) {
        /** Small enough to be added to a time. */
        public static final long NEVER = Long.MAX_VALUE / 4;
    }

    /** Starts the thread. The loop closes {@code security}. */
    public SendLoop(String threadName, ConnectionSettings settings, ChannelBuilder security, Time time) {
        this(threadName, settings, security, time, null);
    }

    /** @param greeting the first request on each connection. The others wait for its response, whatever that contains */
    public SendLoop(
            String threadName,
            ConnectionSettings settings,
            ChannelBuilder security,
            Time time,
            AbstractRequest.@Nullable Builder<?> greeting) {
        this.greeting = greeting;
        this.client = settings.newClient(security, time);
        this.time = time;
        this.requestTimeoutMs = settings.requestTimeoutMs();
        this.thread = Threads.newThread(threadName, this::run);
        thread.start();
    }

    /**
     * Submits a request. It is not sent if its future is cancelled in time.
     *
     * @param onResponse converts a response that has a body, or throws
     * @param onFailure creates the exception for a request without a response
     */
    public synchronized <T> CompletableFuture<T> send(
            Node to,
            AbstractRequest.Builder<?> request,
            Timeouts timeouts,
            Function<ClientResponse, T> onResponse,
            Function<SendFailure, RuntimeException> onFailure) {
        if (isClosed) {
            return CompletableFuture.failedFuture(onFailure.apply(new SendFailure(Reason.CLOSED, false, null)));
        }
        Call<T> call = new Call<>(to, request, timeouts, onResponse, onFailure);
        submitted.add(call);
        client.wakeup();
        return call.result;
    }

    /** Fails the pending requests and closes the connections, in the background. */
    public synchronized void initiateClose() {
        if (!isClosed) {
            isClosed = true;
            client.wakeup();
        }
    }

    @Override
    public void close() {
        initiateClose();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!isClosed) {
                try {
                    poll();
                } catch (RuntimeException | Error e) {
                    // No health check watches this thread, so it must also survive a lack of direct memory.
                    // The client has discarded the responses of this poll, whichever node they came from.
                    LOG.warn("Closing all connections of this thread after an unexpected error", e);
                    nodeIds.forEach(client::close);
                    nodeIds.clear();
                    greeted.clear();
                    failAll(Reason.DISCONNECTED);
                    Threads.pause(BACKOFF_AFTER_ERROR);
                }
            }
        } finally {
            initiateClose();
            takeSubmitted();
            failAll(Reason.CLOSED);
            Utils.closeQuietly(client, "network client");
        }
    }

    private void poll() {
        takeSubmitted();
        long nowMs = time.milliseconds();
        unsent.forEach((node, calls) -> sendReady(node, calls, nowMs));
        unsent.values().removeIf(Queue::isEmpty);
        long waitMs = Math.min(unsent.isEmpty() ? IDLE_POLL_MS : UNSENT_POLL_MS, untilDeadlineMs());
        client.poll(Math.max(0, waitMs), nowMs);
        while (untilDeadlineMs() <= 0) {
            pending.first().fail(Reason.TIMED_OUT, null);
        }
    }

    private long untilDeadlineMs() {
        return pending.isEmpty() ? Long.MAX_VALUE : pending.first().deadlineMs - time.hiResClockMs() + 1;
    }

    private void takeSubmitted() {
        for (Call<?> call = submitted.poll(); call != null; call = submitted.poll()) {
            nodeIds.add(call.to.idString());
            unsent.computeIfAbsent(call.to, node -> new ArrayDeque<>()).add(call);
            pending.add(call);
        }
    }

    private void sendReady(Node node, Queue<Call<?>> calls, long nowMs) {
        while (!calls.isEmpty()) {
            if (calls.element().result.isDone()) {
                pending.remove(calls.remove());
            } else if (isReady(node, nowMs)) {
                calls.remove().transmit(nowMs);
            } else {
                // The network client has no timeout for a TLS or SASL handshake.
                if (time.hiResClockMs() - calls.element().submittedMs > requestTimeoutMs
                        && !client.hasInFlightRequests(node.idString())
                        && client.pollDelayMs(node, nowMs) == Long.MAX_VALUE) {
                    client.disconnect(node.idString());
                }
                if (client.connectionFailed(node)) {
                    calls.forEach(call -> call.fail(Reason.NOT_CONNECTED, client.authenticationException(node)));
                    calls.clear();
                }
                return;
            }
        }
    }

    private boolean isReady(Node node, long nowMs) {
        if (greeting == null) {
            return client.ready(node, nowMs);
        }
        String id = node.idString();
        if (client.connectionFailed(node)) {
            greeted.remove(id);
        }
        if (!client.ready(node, nowMs)) {
            return false;
        }
        if (greeted.putIfAbsent(id, false) == null) {
            client.send(
                    client.newClientRequest(
                            id,
                            greeting,
                            nowMs,
                            true,
                            requestTimeoutMs,
                            response -> greeted.replace(id, response.hasResponse())),
                    nowMs);
        }
        return greeted.getOrDefault(id, false);
    }

    private void failAll(Reason reason) {
        List.copyOf(pending).forEach(call -> call.fail(reason, null));
        unsent.clear();
    }

    private final class Call<T> {
        final CompletableFuture<T> result = new CompletableFuture<>();
        final long sequence = nextSequence++;
        final long submittedMs = time.hiResClockMs();
        final Node to;
        final AbstractRequest.Builder<?> request;
        final Timeouts timeouts;
        final Function<ClientResponse, T> onResponse;
        final Function<SendFailure, RuntimeException> onFailure;
        /** Orders {@code pending}, so it must not change while this call is in there. */
        long deadlineMs;

        boolean wasSent;

        Call(
                Node to,
                AbstractRequest.Builder<?> request,
                Timeouts timeouts,
                Function<ClientResponse, T> onResponse,
                Function<SendFailure, RuntimeException> onFailure) {
            this.to = to;
            this.request = request;
            this.timeouts = timeouts;
            this.onResponse = onResponse;
            this.onFailure = onFailure;
            this.deadlineMs = submittedMs + timeouts.unsentMs();
        }

        void transmit(long nowMs) {
            pending.remove(this);
            try {
                client.send(
                        client.newClientRequest(to.idString(), request, nowMs, true, requestTimeoutMs, this::complete),
                        nowMs);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
                throw e;
            }
            wasSent = true;
            deadlineMs = submittedMs + timeouts.sentMs();
            pending.add(this);
        }

        void complete(ClientResponse response) {
            if (response.versionMismatch() != null) {
                wasSent = false;
                fail(Reason.UNSUPPORTED_VERSION, response.versionMismatch());
            } else if (!response.hasResponse()) {
                fail(Reason.DISCONNECTED, response.authenticationException());
            } else {
                pending.remove(this);
                try {
                    result.complete(onResponse.apply(response));
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            }
        }

        void fail(Reason reason, @Nullable RuntimeException cause) {
            if (pending.remove(this)) {
                result.completeExceptionally(onFailure.apply(new SendFailure(reason, wasSent, cause)));
            }
        }
    }
}
