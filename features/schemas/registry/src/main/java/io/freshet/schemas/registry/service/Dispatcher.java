// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.View;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.RegistryHost;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.RegistryService.Request;
import io.freshet.schemas.api.RegistryService.Response;
import io.freshet.schemas.api.SchemaUsers;
import io.freshet.schemas.registry.api.Route;
import io.freshet.schemas.registry.api.RoutedRequest;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.operation.Checks;
import io.freshet.schemas.registry.operation.Parsers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Moves each request through its steps: catching up with the store, a decision, and the writer if it changes something. Each kind of work
 * has its own threads, so that neither lists nor checks delay lookups.
 */
final class Dispatcher implements RegistryService {
    private static final int MAX_PENDING_REQUESTS = 4_096;
    private static final long MAX_PENDING_BODY_LENGTH = 32 << 20;

    private final RegistryStore store;
    private final Clock clock;
    private final Parsers parsers;
    private final SchemaUsers users;
    private final Writer writer;
    private final Duration requestTime;
    private final ExecutorService lookups = Threads.pool("registry-lookup", 2, MAX_PENDING_REQUESTS);
    private final ExecutorService reads = Threads.pool("registry-read", 2, 1_024);
    private final ExecutorService conversions = Threads.pool("registry-format", 2, 1_024);
    private final ExecutorService checks = Threads.pool("registry-check", 4, 1_024);
    private final ExecutorService tables = Threads.pool("registry-tables", 4, 16);
    private final Threads.SchedulerThread timer = Threads.scheduler("registry-timer");

    /** Lookups are not in it until they must wait, so a backlog of other requests does not reject them. */
    private final Set<Exchange> pending = ConcurrentHashMap.newKeySet();

    private final AtomicLong pendingBodyLength = new AtomicLong();
    private volatile boolean isClosed;

    Dispatcher(RegistryHost host, Parsers parsers, Duration waitTime, Duration requestTime) {
        this.store = host.store();
        this.clock = host.clock();
        this.parsers = parsers;
        this.users = new TimedUsers(host.users(), tables, waitTime);
        this.writer = new Writer(store, waitTime);
        this.requestTime = requestTime;
    }

    @Override
    public CompletableFuture<Response> handle(Request request) {
        try {
            if (isClosed) {
                throw Errors.stopping();
            }
            if (request.body().length() > MAX_BODY_BYTES) {
                throw ErrorCode.TOO_LARGE.because("The request body is larger than " + MAX_BODY_BYTES + " bytes");
            }
            RoutedRequest routed = RoutedRequest.of(request);
            Exchange exchange = new Exchange(routed, new Checks(parsers, users, clock));
            guarded(exchange, () -> start(exchange, routed));
            return exchange.response();
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(Errors.response(e));
        }
    }

    private void start(Exchange exchange, RoutedRequest request) {
        int length = request.request().body().length();
        boolean converts = !request.format().isEmpty();
        Executor quick = converts ? conversions : lookups;
        Executor thorough = converts ? conversions : reads;
        Runnable lookUpLatest = () -> {
            admit(exchange, length);
            catchUp(exchange, () -> tryLocally(exchange, quick, () -> decide(exchange, thorough)));
        };
        if (request.kind() == Route.Kind.LOOKUP && length == 0) {
            tryLocally(exchange, quick, lookUpLatest);
            return;
        }
        admit(exchange, length);
        switch (request.kind()) {
            case LOOKUP, READ -> catchUp(exchange, () -> decide(exchange, thorough));
            case SEARCH -> tryLocally(exchange, checks, () -> catchUp(exchange, () -> decide(exchange, checks)));
            case DECISION -> catchUp(exchange, () -> decide(exchange, checks));
        }
    }

    /** Counts a request until its response, and limits its time. */
    private void admit(Exchange exchange, int bodyLength) {
        long total = pendingBodyLength.addAndGet(bodyLength);
        pending.add(exchange);
        Scheduler.Cancellable timeout = timer.schedule(
                requestTime.toMillis(),
                () -> exchange.fail(
                        ErrorCode.TIMED_OUT.because(
                                "The request timed out after " + requestTime.toSeconds()
                                        + " s; a change may still take effect. Retry, and check the metadata quorum and the object store")));
        var unused = exchange.response().whenComplete((response, failure) -> {
            timeout.cancel();
            pending.remove(exchange);
            pendingBodyLength.addAndGet(-bodyLength);
        });
        if (isClosed) {
            throw Errors.stopping();
        }
        if (pending.size() > MAX_PENDING_REQUESTS || (bodyLength > 0 && total > MAX_PENDING_BODY_LENGTH)) {
            throw Errors.busy();
        }
    }

    /** Serves from this node's state. It may lag, so no error that it causes is final. */
    private void tryLocally(Exchange exchange, Executor threads, Runnable otherwise) {
        threads.execute(() -> guarded(exchange, () -> {
            Exchange.Decision decision;
            try (View view = store.view()) {
                decision = exchange.decide(view, true);
            } catch (ApiError | FreshetException e) {
                otherwise.run();
                return;
            }
            exchange.finish(decision);
        }));
    }

    /** No thread waits for the store. {@code next} may run on one of the store's threads, so it must only hand over. */
    private void catchUp(Exchange exchange, Runnable next) {
        var unused = store.catchUp()
                .whenComplete((done, failure) -> guarded(exchange, () -> {
                    if (failure != null) {
                        throw Errors.unavailable("Cannot read the latest state of the schema registry", failure);
                    }
                    next.run();
                }));
    }

    /** A change is first decided here, so that the writer finds the results of its slow checks. */
    private void decide(Exchange exchange, Executor threads) {
        threads.execute(() -> guarded(exchange, () -> {
            Exchange.Decision decision;
            try (View view = store.view()) {
                decision = exchange.decide(view, false);
            }
            if (decision.changesNothing()) {
                exchange.finish(decision);
            } else {
                writer.submit(exchange);
            }
        }));
    }

    private void guarded(Exchange exchange, Runnable step) {
        try {
            if (!exchange.response().isDone()) {
                step.run();
            }
        } catch (RuntimeException | Error e) {
            exchange.fail(isClosed ? Errors.stopping() : e);
        }
    }

    /** Returns when no thread reads the store, unless one ignores its interrupt. */
    @Override
    public void close() {
        isClosed = true;
        pending.forEach(exchange -> exchange.fail(Errors.stopping()));
        Stream.of(checks, conversions, reads, lookups).forEach(threads -> Threads.stop(threads, Duration.ofSeconds(2)));
        // After the checks, which would otherwise wait with an open view for a task that was discarded.
        tables.shutdownNow();
        writer.close();
        timer.close();
    }
}
