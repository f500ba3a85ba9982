// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.follow;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.ManifestPages;
import io.freshet.metadata.ManifestPages.Page;
import io.freshet.metadata.ManifestQuery;
import io.freshet.metadata.ManifestQuery.From;
import io.freshet.metadata.StateQueries;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestCoverage;
import io.freshet.metadata.state.ManifestLoad;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains, in a partial state, the manifests of only the streams that this broker leads. Fetches a manifest from the quorum leader page
 * by page when the broker gains leadership, and discards it some time after leadership is lost, so that reads in progress can finish.
 * Confined to the metadata thread, except for {@link #kept}.
 */
public final class ManifestFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestFollower.class);
    private static final int MAX_QUERIES = 4;
    private static final int STREAMS_PER_QUERY = 200;
    private static final Backoff BACKOFF = new Backoff(100, 5_000);
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * Settings for fetching and discarding manifests.
     *
     * @param graceMs how long a manifest is retained after its stream has moved to another broker
     * @param segmentsPerPage the maximum number of segments per response
     */
    public record Settings(long graceMs, int segmentsPerPage) {
        /** Longer than a fetch waits. */
        public static final Settings DEFAULT = new Settings(60_000, 5_000);
    }

    /** Runs tasks on the metadata thread. */
    @FunctionalInterface
    public interface MetadataThread {
        /** False if it takes no more tasks. */
        boolean run(Runnable task);
    }

    private final ClusterState state;
    private final ManifestCoverage coverage;
    private final LedStreams led;
    private final StateQueries leader;
    private final MetadataThread metadataThread;
    private final Clock clock;
    private final Settings settings;
    /** The loads whose next page has yet to be requested. */
    private final ArrayDeque<ManifestLoad> queued = new ArrayDeque<>();

    private final Map<Long, Long> releaseAtNs = new HashMap<>();
    private final Map<Long, List<Waiter>> waiters = new HashMap<>();
    private int queries;
    private int failures;
    private long notBeforeNs;

    private record Waiter(CompletableFuture<Void> future, long untilNs) {}

    /**
     * @param state keeps a part only
     * @param brokerId whose streams are kept
     */
    public ManifestFollower(
            ClusterState state,
            int brokerId,
            StateQueries leader,
            MetadataThread metadataThread,
            Clock clock,
            Settings settings) {
        this.state = state;
        this.coverage = Objects.requireNonNull(state.coverage(), "the state is not limited to led streams");
        this.led = new LedStreams(brokerId, state.manifests());
        this.leader = leader;
        this.metadataThread = metadataThread;
        this.clock = clock;
        this.settings = settings;
        this.notBeforeNs = clock.nanoTime();
    }

    /** The state has changed; before listeners hear of it. */
    public void onApplied(MetadataDelta delta) {
        follow(led.onChange(delta));
    }

    /** The state was replaced by a snapshot, and may have lost all manifests. */
    public void onReplaced(MetadataImage image) {
        LedStreams.Changes changes = led.onReplaced(image);
        queued.removeIf(load -> !coverage.isLoading(load));
        follow(changes);
    }

    private void follow(LedStreams.Changes changes) {
        coverage.release(changes.interrupted());
        for (long streamId : changes.begun()) {
            releaseAtNs.remove(streamId);
            begin(streamId);
        }
        long nowNs = clock.nanoTime();
        for (long streamId : changes.ended()) {
            releaseAtNs.put(streamId, nowNs + TimeUnit.MILLISECONDS.toNanos(settings.graceMs()));
            fail(streamId);
        }
        List<Long> strangers = coverage.takeCreated().stream()
                .filter(streamId -> !led.isLed(streamId) && !releaseAtNs.containsKey(streamId))
                .toList();
        coverage.release(strangers);
        settle();
        request();
    }

    private void begin(long streamId) {
        if (!coverage.isKept(streamId) && !coverage.isLoading(streamId)) {
            queued.add(coverage.begin(streamId, state.appliedOffset()));
        }
    }

    private void settle() {
        for (long streamId : coverage.settle(state.appliedOffset())) {
            List<Waiter> waiting = waiters.remove(streamId);
            if (waiting != null) {
                waiting.forEach(waiter -> waiter.future.complete(null));
            }
        }
    }

    /** Called periodically to retry failed requests and to discard the manifests of streams that have moved away. */
    public void tick() {
        long nowNs = clock.nanoTime();
        List<Long> due = new ArrayList<>();
        releaseAtNs.forEach((streamId, atNs) -> {
            if (nowNs - atNs >= 0) {
                due.add(streamId);
            }
        });
        if (!due.isEmpty()) {
            due.forEach(releaseAtNs::remove);
            coverage.release(due);
        }
        expire(nowNs);
        if (led.lacksStreams()) {
            follow(led.onReplaced(state.image()));
        }
        request();
    }

    private void expire(long nowNs) {
        Iterator<Map.Entry<Long, List<Waiter>>> all = waiters.entrySet().iterator();
        List<Waiter> late = new ArrayList<>();
        while (all.hasNext()) {
            List<Waiter> waiting = all.next().getValue();
            waiting.stream().filter(waiter -> nowNs - waiter.untilNs >= 0).forEach(late::add);
            waiting.removeAll(late);
            if (waiting.isEmpty()) {
                all.remove();
            }
        }
        late.forEach(waiter -> waiter.future.completeExceptionally(new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The quorum leader has not sent the stream's manifest within " + TimeUnit.NANOSECONDS.toSeconds(WAIT_NS)
                        + " s; this node keeps requesting it. Retry")));
    }

    /** Completes when the stream's manifest is whole here; from any thread. */
    public CompletableFuture<Void> kept(long streamId) {
        if (coverage.isKept(streamId)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> whole = new CompletableFuture<>();
        if (!metadataThread.run(() -> await(streamId, whole))) {
            whole.completeExceptionally(new FreshetException(
                    ErrorKind.UNAVAILABLE, "This metadata node is shutting down; use another node"));
        }
        return whole;
    }

    private void await(long streamId, CompletableFuture<Void> whole) {
        if (coverage.isKept(streamId)) {
            whole.complete(null);
        } else if (!led.isLed(streamId)) {
            whole.completeExceptionally(notLed(streamId));
        } else {
            begin(streamId);
            waiters.computeIfAbsent(streamId, id -> new ArrayList<>())
                    .add(new Waiter(whole, clock.nanoTime() + WAIT_NS));
            request();
        }
    }

    private void fail(long streamId) {
        List<Waiter> waiting = waiters.remove(streamId);
        if (waiting != null) {
            waiting.forEach(waiter -> waiter.future.completeExceptionally(notLed(streamId)));
        }
    }

    private static FreshetException notLed(long streamId) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Stream " + streamId + " is not led by this broker; refresh the cluster metadata");
    }

    private void request() {
        if (clock.nanoTime() - notBeforeNs < 0) {
            return;
        }
        while (queries < MAX_QUERIES && !queued.isEmpty()) {
            List<ManifestLoad> requested = new ArrayList<>();
            while (requested.size() < STREAMS_PER_QUERY && !queued.isEmpty()) {
                ManifestLoad load = queued.remove();
                if (coverage.isLoading(load)) {
                    requested.add(load);
                }
            }
            if (!requested.isEmpty()) {
                query(requested);
            }
        }
    }

    private void query(List<ManifestLoad> requested) {
        queries++;
        long minOffset =
                requested.stream().mapToLong(ManifestLoad::sinceOffset).max().orElseThrow();
        List<From> from = requested.stream()
                .map(load -> new From(load.streamId(), load.nextStart()))
                .toList();
        leader.readManifests(new ManifestQuery(
                        minOffset, true, from, settings.segmentsPerPage(), settings.segmentsPerPage()))
                .whenComplete((pages, error) -> metadataThread.run(() -> {
                    queries--;
                    if (error == null) {
                        failures = 0;
                        onResponse(requested, pages);
                    } else {
                        failed(requested, FreshetException.of(error));
                    }
                }));
    }

    private void onResponse(List<ManifestLoad> requested, ManifestPages response) {
        for (int i = 0; i < requested.size(); i++) {
            ManifestLoad load = requested.get(i);
            if (!coverage.isLoading(load)) {
                continue; // the load was abandoned
            }
            try {
                take(load, i, response);
            } catch (FreshetException e) {
                LOG.error("Requesting the manifest of stream {} again", load.streamId(), e);
                coverage.release(List.of(load.streamId()));
                begin(load.streamId());
                continue;
            }
            if (!load.hasAllPages()) {
                queued.addFirst(load);
            }
        }
        settle();
        request();
    }

    private static void take(ManifestLoad load, int place, ManifestPages response) {
        if (place >= response.pages().size()) {
            return; // there was no room for it
        }
        Page page = response.pages().get(place);
        if (page.streamId() != load.streamId()) {
            throw new FreshetException(
                    ErrorKind.INTERNAL,
                    "Received the manifest of stream " + page.streamId() + " instead of the requested stream "
                            + load.streamId());
        }
        load.addPage(page.segments(), response.offset(), page.isLast());
    }

    private void failed(List<ManifestLoad> requested, FreshetException error) {
        requested.stream().filter(coverage::isLoading).forEach(queued::add);
        long pauseMs = BACKOFF.delayMs(++failures);
        notBeforeNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        LOG.warn(
                "Failed to fetch the manifests of {} streams led by this broker from the quorum leader"
                        + " ({}: {}); retrying in {} ms{}",
                requested.size(),
                error.kind(),
                error.getMessage(),
                pauseMs,
                error.kind() == ErrorKind.INVALID
                        ? ". This broker cannot serve these streams until the voters are upgraded"
                        : "");
    }

    /** Fails who waits. */
    public void close() {
        List.copyOf(waiters.keySet()).forEach(this::fail);
    }
}
