// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.CatalogErrors;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs users' requests for the key indexes of one broker. A scan can take minutes, so callers poll for the result. Requests run one at a
 * time, in order of arrival, and a pause after each limits them to a fifth of one thread. Thread-safe; never blocks.
 */
final class IndexRequests {
    static final int MAX_REQUESTS = 32;

    private static final int PAUSE_FACTOR = 4;

    /** A request that has not been polled for this long is discarded with its result. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final BiFunction<TopicTable, IndexAction, IndexStatus> work;
    private final Executor thread;
    private final Clock clock;
    private final Map<Key, Request> requests = new LinkedHashMap<>();
    private boolean isRunning;
    private long pauseEndNanos;

    private record Key(String topicId, IndexAction action) {}

    private static final class Request {
        final TopicTable topic;
        final IndexAction action;
        long polledNanos;

        @Nullable
        IndexStatus result;

        Request(TopicTable topic, IndexAction action) {
            this.topic = topic;
            this.action = action;
        }
    }

    /** @param work blocks */
    IndexRequests(BiFunction<TopicTable, IndexAction, IndexStatus> work, Executor thread, Clock clock) {
        this.work = work;
        this.thread = thread;
        this.clock = clock;
        pauseEndNanos = clock.nanoTime();
    }

    /** Returns the result once; the next call is a new request. */
    synchronized IndexStatus poll(TopicTable topic, IndexAction action) {
        long nowNanos = clock.nanoTime();
        requests.values().removeIf(request -> nowNanos - request.polledNanos > ABANDONED_NANOS);
        Key key = new Key(topic.topicId(), action);
        if (requests.size() >= MAX_REQUESTS && !requests.containsKey(key)) {
            return IndexStatus.unavailable("the broker has too many requests for key indexes; retry later");
        }
        Request request = requests.computeIfAbsent(key, ignored -> new Request(topic, action));
        request.polledNanos = nowNanos;
        if (request.result != null) {
            requests.remove(key);
            return request.result;
        }
        if (!isRunning && nowNanos - pauseEndNanos >= 0) {
            requests.values().stream()
                    .filter(waiting -> waiting.result == null)
                    .findFirst()
                    .ifPresent(this::start);
        }
        return IndexStatus.PENDING;
    }

    private void start(Request request) {
        isRunning = true;
        try {
            thread.execute(() -> run(request));
        } catch (RejectedExecutionException e) {
            finish(request, IndexStatus.unavailable("the broker is shutting down; retry"), clock.nanoTime());
        }
    }

    private void run(Request request) {
        long beganNanos = clock.nanoTime();
        IndexStatus result;
        try {
            result = work.apply(request.topic, request.action);
        } catch (RuntimeException | Error e) {
            result = IndexStatus.unavailable(String.valueOf(CatalogErrors.of(e).getMessage()));
        }
        finish(request, result, beganNanos);
    }

    private synchronized void finish(Request request, IndexStatus result, long beganNanos) {
        long nowNanos = clock.nanoTime();
        request.result = result;
        isRunning = false;
        pauseEndNanos = nowNanos + PAUSE_FACTOR * (nowNanos - beganNanos);
        if (request.action == IndexAction.DISCARD) {
            requests.remove(new Key(request.topic.topicId(), IndexAction.SCAN)); // its result would be outdated
        }
    }
}
