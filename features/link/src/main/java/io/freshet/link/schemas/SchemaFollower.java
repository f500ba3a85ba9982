// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.follow.FollowStatuses;
import io.freshet.link.schemas.SchemaStatus.State;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import io.freshet.schemas.access.BuiltInRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the registry of each link periodically if this broker is the follower, and on any broker for the gate. Thread-safe. */
public final class SchemaFollower implements LinkPart {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaFollower.class);
    private static final long TICK_MS = 500;
    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LinkContext context;
    private final SourceRegistries registries;
    private final MissingSchemas missing;
    private final Clock clock;
    private final ExecutorService pool = Threads.pool("link-schemas", 4, 1_000);
    private final Map<String, Pass> passes = new HashMap<>();
    private Scheduler.Cancellable ticks = () -> {};

    /** The last pass over a registry. */
    private record Pass(Link.Registry registry, SchemaStatus status, boolean isRunning, long dueNanos) {}

    public SchemaFollower(LinkContext context, SourceRegistries registries) {
        this.context = context;
        this.registries = registries;
        clock = context.broker().services().clock();
        missing = new MissingSchemas(
                () -> context.store().current().all().stream()
                        .filter(registries.subjects()::isFollowing)
                        .toList(),
                registries::copy);
        BuiltInRegistry.of(context.broker()).addUsers(registries.subjects());
        BuiltInRegistry.of(context.broker()).fetchMissingWith(missing::fetch);
        context.broker()
                .endpoints()
                .peerRequests()
                .add(
                        SchemaStatus.SUBJECT,
                        request -> CompletableFuture.completedFuture(status(context.store()
                                .current()
                                .require(request.parameters().getOrDefault("link", "")))));
    }

    @Override
    public synchronized void onServing() {
        ticks = context.broker().services().scheduler().scheduleRepeatedly(TICK_MS, this::tick);
    }

    /** Copies what is missing now, and completes with the problems. Does not block. */
    public CompletableFuture<List<String>> check(Link link) {
        return registries.subjects().isFollowing(link)
                ? CompletableFuture.supplyAsync(() -> copy(link).problems(), pool)
                : CompletableFuture.completedFuture(List.of());
    }

    private synchronized SchemaStatus status(Link link) {
        if (!registries.subjects().isFollowing(link)) {
            return SchemaStatus.of(link, State.ENDED, List.of());
        }
        Pass last = passes.get(link.name());
        return last != null && last.registry.equals(link.registry())
                ? last.status
                : SchemaStatus.of(link, State.STARTING, List.of());
    }

    private synchronized void tick() {
        Links links = context.store().current();
        registries.retain(links);
        passes.entrySet()
                .removeIf(entry -> !entry.getValue().isRunning
                        && links.link(entry.getKey()).isEmpty());
        for (Link link : links.all()) {
            Pass last = passes.get(link.name());
            boolean isDue = last == null
                    || (!last.isRunning
                            && (!last.registry.equals(link.registry()) || clock.nanoTime() - last.dueNanos >= 0));
            if (isDue
                    && !pool.isShutdown()
                    && registries.subjects().isFollowing(link)
                    && FollowStatuses.follower(context.broker())
                            == context.broker().config().nodeId()) {
                pool.execute(() -> follow(link));
                passes.put(link.name(), new Pass(link.registry(), status(link), true, 0));
            }
        }
    }

    private void follow(Link link) {
        long startNanos = clock.nanoTime();
        SchemaStatus status = copy(link);
        long endNanos = clock.nanoTime();
        synchronized (this) {
            List<String> known = status(link).problems();
            status.problems().stream()
                    .filter(problem -> !known.contains(problem) && !pool.isShutdown())
                    .forEach(problem -> LOG.warn("Link {}: {}", link, problem));
            // A large registry is read at most half of the time.
            long dueNanos = endNanos + Math.max(MIN_PAUSE_NANOS, endNanos - startNanos);
            passes.put(link.name(), new Pass(link.registry(), status, false, dueNanos));
        }
    }

    private SchemaStatus copy(Link link) {
        try {
            return SchemaStatus.of(link, registries.copy(link).run(subject -> {
                if (context.store()
                        .current()
                        .link(link.name())
                        .filter(now -> now.registry().equals(link.registry()))
                        .isEmpty()) {
                    throw new FreshetException(ErrorKind.FENCED, "The link's registry was changed or removed");
                }
            }));
        } catch (RuntimeException e) {
            return SchemaStatus.of(
                    link,
                    State.FAILING,
                    List.of("Failed to copy the schemas. "
                            + FreshetException.of(e).getMessage() + "."));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            ticks.cancel();
            pool.shutdownNow();
        }
        Threads.stop(pool, Duration.ofSeconds(5));
        missing.close();
    }
}
