// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.common.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests while their storage is overloaded or a partition is moving, and serves them in arrival order when capacity is available,
 * so that a slow store applies backpressure to producers instead of rejecting their requests. Order is preserved per connection: once a
 * request is held, all later ones are held until the last has been served. Other connections' requests to storage with capacity proceed.
 * Held requests stay charged to the request memory, which bounds them. Thread-safe; one thread at a time serves requests.
 */
final class HeldRequests<T> {
    private record Held<T>(T request, long deadlineNanos, long serial) {}

    /** Requests that are served in order, and the connections and senders whose later requests join them. */
    private static final class Line<T> {
        final ArrayDeque<Held<T>> requests = new ArrayDeque<>();
        final List<String> keys = new ArrayList<>();
    }

    private final Scheduler scheduler;
    private final Function<T, String> connection;
    private final Function<T, String> sender;
    private final Predicate<T> mustWait;
    private final Consumer<T> serve;

    /** The held requests by connection and by sender. A line is empty only while its last request is being served. */
    private final Map<String, Line<T>> unserved = new HashMap<>();

    /** The queues that are not empty, by the serial of their first request. A search thus skips a waiting connection in one step. */
    private final TreeMap<Long, ArrayDeque<Held<T>>> queues = new TreeMap<>();

    private long nextSerial;
    private @Nullable Line<T> served;

    private volatile boolean attentive;
    private boolean overloaded;
    private boolean serving;
    private boolean wantsService;

    /**
     * @param connection whose order a request keeps
     * @param sender the same for requests that also keep their order across connections; otherwise the connection
     * @param mustWait whether the storage that a request appends to is overloaded now; cheap, called under this object's lock
     * @param serve runs on the scheduler's thread
     */
    HeldRequests(
            Scheduler scheduler,
            Function<T, String> connection,
            Function<T, String> sender,
            Predicate<T> mustWait,
            Consumer<T> serve) {
        this.scheduler = scheduler;
        this.connection = connection;
        this.sender = sender;
        this.mustWait = mustWait;
        this.serve = serve;
    }

    /** Takes the request if it must wait; false if the caller is to serve it now. */
    boolean hold(T request, long deadlineNanos) {
        if (!attentive) {
            return false;
        }
        synchronized (this) {
            String via = connection.apply(request);
            String from = sender.apply(request);
            Line<T> known = unserved.get(unserved.containsKey(via) ? via : from);
            if (!attentive || (known == null && !mustWait.test(request))) {
                return false;
            }
            Line<T> line = known == null ? new Line<>() : known;
            for (String key : List.of(via, from)) {
                if (unserved.putIfAbsent(key, line) == null) {
                    line.keys.add(key);
                }
            }
            line.requests.add(new Held<>(request, deadlineNanos, nextSerial++));
            index(line.requests);
            return true;
        }
    }

    /**
     * Called when some storage becomes overloaded or recovers; {@code isAnyOverloaded} is the overall state. May be called from any thread
     * and returns quickly.
     */
    void overloaded(boolean isAnyOverloaded) {
        synchronized (this) {
            overloaded = isAnyOverloaded;
            attentive = isAnyOverloaded || !unserved.isEmpty();
            if (queues.isEmpty()) {
                return;
            }
            wantsService = true;
            if (serving) {
                return;
            }
            serving = true;
        }
        scheduler.schedule(0, this::serveAll);
    }

    /**
     * Removes expired requests and the later requests of their connections. A partition accepts any first sequence from an unknown
     * producer, so serving a producer's second batch after rejecting its first would exclude the first permanently.
     *
     * @param onExpired is called for each of them before a later request of its connection can be served; must be short
     */
    synchronized List<T> expired(long nowNanos, Consumer<T> onExpired) {
        List<T> late = new ArrayList<>();
        List<ArrayDeque<Held<T>>> all = List.copyOf(queues.values());
        queues.clear();
        for (ArrayDeque<Held<T>> queue : all) {
            for (Held<T> held : queue.stream()
                    .dropWhile(it -> nowNanos - it.deadlineNanos() < 0)
                    .toList()) {
                queue.removeLast();
                late.add(held.request());
            }
            index(queue);
        }
        late.forEach(onExpired);
        late.forEach(this::left);
        return late;
    }

    private void serveAll() {
        while (true) {
            T request;
            synchronized (this) {
                request = next();
                if (request == null && wantsService) {
                    wantsService = false;
                    continue;
                }
                if (request == null) {
                    serving = false;
                    return;
                }
            }
            serve.accept(request);
            synchronized (this) {
                served = null;
                left(request);
            }
        }
    }

    /** The oldest request that need not wait and has none of its connection before it. */
    private @Nullable T next() {
        for (ArrayDeque<Held<T>> queue : queues.values()) {
            T request = queue.getFirst().request();
            if (!mustWait.test(request)) {
                queues.remove(queue.removeFirst().serial());
                index(queue);
                served = unserved.get(connection.apply(request));
                return request;
            }
        }
        return null;
    }

    private void index(ArrayDeque<Held<T>> queue) {
        if (!queue.isEmpty()) {
            queues.put(queue.getFirst().serial(), queue);
        }
    }

    private void left(T request) {
        Line<T> line = unserved.get(connection.apply(request));
        if (line != null && line.requests.isEmpty() && !line.equals(served)) {
            line.keys.forEach(unserved::remove);
        }
        attentive = overloaded || !unserved.isEmpty();
    }
}
