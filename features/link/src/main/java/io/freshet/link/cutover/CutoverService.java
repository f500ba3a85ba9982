// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.follow.GroupSync;
import io.freshet.link.schemas.SchemaFollower;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Runs the commands on threads that exist only while one runs, and the watchdog on the broker's scheduler. */
public final class CutoverService implements LinkPart, Cutover {
    private static final long WATCH_INTERVAL_MS = 500;

    private final ExecutorService drivers = Threads.pool("link-cutover", 4, 16);
    private final ExecutorService calls = Threads.pool("link-cutover-call", 24, 64);
    private final Commands commands;
    private final Scheduler.Cancellable watch;

    public CutoverService(LinkContext context, GroupSync groups, SchemaFollower schemas) {
        FeatureContext.Services services = context.broker().services();
        Clock clock = services.clock();
        PhaseChanges changes = new PhaseChanges(
                context.store(),
                () -> context.broker().metadata().controller().barrier(),
                clock,
                services.randomness());
        LiveClusters clusters = new LiveClusters(context, groups, calls);
        commands = new Commands(changes, clusters, new Gates(new LiveChecks(context, clusters, schemas), clock), clock);
        watch = services.scheduler().scheduleRepeatedly(WATCH_INTERVAL_MS, new Watchdog(changes, clock)::check);
    }

    @Override
    public CompletableFuture<CutoverResult> check(CutoverRequest request) {
        return run(() -> commands.check(request));
    }

    @Override
    public CompletableFuture<CutoverResult> checkDeletion(CutoverRequest request) {
        return run(() -> commands.checkDeletion(request));
    }

    @Override
    public CompletableFuture<CutoverResult> endScopes(CutoverRequest request) {
        return run(() -> commands.endScopes(request));
    }

    @Override
    public CompletableFuture<CutoverResult> switchOver(CutoverRequest request) {
        return run(() -> commands.switchOver(request));
    }

    @Override
    public CompletableFuture<CutoverResult> returnToSource(CutoverRequest request) {
        return run(() -> commands.returnToSource(request));
    }

    @Override
    public CompletableFuture<CutoverResult> finish(CutoverRequest request) {
        return run(() -> commands.finish(request));
    }

    private CompletableFuture<CutoverResult> run(Supplier<CutoverResult> command) {
        try {
            return CompletableFuture.supplyAsync(command, drivers);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(FreshetException.of(e));
        }
    }

    @Override
    public void close() {
        watch.cancel();
        Threads.stop(drivers, Duration.ofMillis(Handover.LIMIT_MS));
        Threads.stop(calls, Duration.ZERO);
    }
}
