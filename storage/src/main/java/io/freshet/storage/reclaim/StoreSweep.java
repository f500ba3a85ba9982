// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.reclaim;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the keys under a prefix in slices, one per period, and notes the garbage among them as {@link Suspects}. A suspect is deleted if
 * it is unchanged after the grace period, and is still garbage when this process has caught up with the quorum. It does not wait for the
 * next pass. A pass that found nothing is followed by a pause, because garbage is kept for the grace period anyway. One slice runs at a
 * time, and owns the mutable fields.
 */
final class StoreSweep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreSweep.class);
    private static final int SLICE_KEYS = 1000;
    private static final int STATS_IN_FLIGHT = 8;
    /** The pause after a pass that found nothing, as a fraction of the grace period. */
    private static final int REST_SHARE = 4;

    private final SweepParts parts;
    private final Scope scope;
    private final Garbage garbage;
    private final Counter deleted;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Cancellable timer;
    private volatile boolean closed;

    private final Suspects suspects;
    private long notBeforeNanos;
    private boolean isLoaded;

    /** Where the pass continues in a store that does not sort its keys. It is not saved. */
    private @Nullable String token;

    /**
     * What is swept.
     *
     * @param name the state is saved in {@code sweep/<broker>/<name>}
     * @param mayList false while another broker lists the prefix; suspects that were already found are still deleted
     */
    record Scope(String name, String prefix, Ownership ownership, BooleanSupplier mayList) {}

    /** Determines which keys are no longer needed. Nothing is deleted after a failure. */
    @FunctionalInterface
    interface Garbage {
        CompletableFuture<Set<String>> among(List<String> keys);

        /** The garbage among the objects that these markers of a {@link MarkingStore} cover. */
        default CompletableFuture<List<ObjectStat>> coveredBy(List<String> markers) {
            return CompletableFuture.completedFuture(List.of());
        }

        /** One that decides immediately. */
        static Garbage of(Predicate<String> isGarbage) {
            return keys -> CompletableFuture.completedFuture(
                    keys.stream().filter(isGarbage).collect(Collectors.toUnmodifiableSet()));
        }
    }

    /** Checks before each slice that the store belongs to this cluster. The slice is skipped if it does not. */
    @FunctionalInterface
    interface Ownership {
        /** For the cluster's object store, whose owner is checked at startup. */
        Ownership VERIFIED = () -> CompletableFuture.completedFuture(true);

        CompletableFuture<Boolean> isOwnStore();
    }

    StoreSweep(SweepParts parts, Scope scope, Garbage garbage, Counter deleted) {
        this.parts = parts;
        this.scope = scope;
        this.garbage = garbage;
        this.deleted = deleted;
        this.suspects = new Suspects(parts, ObjectKeys.SWEEP_PREFIX + parts.brokerId() + "/" + scope.name());
        this.notBeforeNanos = parts.clock().nanoTime();
        this.timer = parts.scheduler().scheduleRepeatedly(parts.periodMs(), this::sweepIfIdle);
    }

    private void sweepIfIdle() {
        if (closed) {
            return;
        }
        boolean mayList = scope.mayList().getAsBoolean();
        if (!running.compareAndSet(false, true)) {
            return;
        }
        sweepSlice(mayList).whenComplete((nothing, error) -> {
            running.set(false);
            if (error != null && !closed) {
                FreshetException cause = FreshetException.of(error);
                LOG.warn(
                        "Failed to sweep a key range of {} in the object store ({}: {}); retrying in {} ms",
                        scope.prefix(),
                        cause.kind(),
                        cause.getMessage(),
                        parts.periodMs());
            }
        });
    }

    private CompletableFuture<Void> sweepSlice(boolean mayList) {
        if (parts.clock().nanoTime() - notBeforeNanos < 0 || (isLoaded && !mayList && suspects.isEmpty())) {
            return CompletableFuture.completedFuture(null);
        }
        return scope.ownership()
                .isOwnStore()
                .thenCompose(isOwn -> isOwn ? sweepOwnSlice(mayList) : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> sweepOwnSlice(boolean mayList) {
        if (!isLoaded) {
            return suspects.load().thenCompose(nothing -> {
                isLoaded = true;
                return sweepOwnSlice(mayList);
            });
        }
        long beganNanos = parts.clock().nanoTime();
        return (mayList ? listSlice() : CompletableFuture.completedFuture(Set.<String>of()))
                .thenCompose(listed -> unchanged(listed, beganNanos))
                .thenCompose(this::deleteIfGarbage)
                .thenCompose(nothing -> suspects.saveIfDue())
                .thenRun(() -> {
                    if (mayList && token == null && suspects.position().isEmpty() && suspects.isEmpty()) {
                        notBeforeNanos = parts.clock().nanoTime() + parts.graceMs() / REST_SHARE * 1_000_000;
                    }
                });
    }

    /** Completes with the garbage in the next slice. */
    private CompletableFuture<Set<String>> listSlice() {
        ScanPosition from = new ScanPosition(suspects.position(), token);
        token = null; // it may have expired, so a failure restarts the pass
        return parts.objectStore().scan(scope.prefix(), from).thenCompose(page -> {
            List<String> keys = page.objects().stream().map(ObjectStat::key).toList();
            return (keys.isEmpty() ? CompletableFuture.completedFuture(Set.<String>of()) : garbage.among(keys))
                    .thenApply(found -> note(page, found));
        });
    }

    private Set<String> note(ScanPage page, Set<String> found) {
        String after = suspects.position();
        ScanPosition next = Objects.requireNonNullElse(page.next(), ScanPosition.after(""));
        String last = next.startAfter();
        if (page.isSorted()) {
            suspects.removeIf(key -> key.startsWith(scope.prefix())
                    && key.compareTo(after) > 0
                    && (last.isEmpty() || key.compareTo(last) <= 0)
                    && !found.contains(key));
        }
        page.objects().stream().filter(object -> found.contains(object.key())).forEach(suspects::see);
        suspects.moveTo(last);
        token = next.token();
        return found;
    }

    /** Completes with suspects that were due at {@code nanos} and have been seen unchanged since then. */
    private CompletableFuture<List<String>> unchanged(Set<String> listed, long nanos) {
        List<String> unlisted = suspects.dueAt(nanos).stream()
                .filter(key -> !listed.contains(key))
                .limit(SLICE_KEYS)
                .toList();
        return existing(parts.objectStore(), unlisted).thenApply(objects -> {
            Set<String> seen = new HashSet<>(listed);
            for (ObjectStat object : objects) {
                suspects.see(object);
                seen.add(object.key());
            }
            Set<String> missing = new HashSet<>(unlisted);
            missing.removeAll(seen);
            suspects.removeIf(missing::contains);
            return suspects.dueAt(nanos).stream().filter(seen::contains).toList();
        });
    }

    /** Looks up each key, a few at a time. */
    static CompletableFuture<List<ObjectStat>> existing(ObjectStore store, List<String> keys) {
        List<ObjectStat> found = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += STATS_IN_FLIGHT) {
            List<String> batch = keys.subList(from, Math.min(keys.size(), from + STATS_IN_FLIGHT));
            done = done.thenCompose(nothing -> {
                CompletableFuture<Void> added = CompletableFuture.completedFuture(null);
                for (String key : batch) {
                    CompletableFuture<Optional<ObjectStat>> stat = store.stat(key);
                    added = added.thenAcceptBoth(stat, (before, object) -> object.ifPresent(found::add));
                }
                return added;
            });
        }
        return done.thenApply(nothing -> found);
    }

    /** This process's copy of the metadata may have been behind when the suspects were found. */
    private CompletableFuture<Void> deleteIfGarbage(List<String> due) {
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return parts.catchUp().get().thenCompose(nothing -> garbage.among(due)).thenCompose(still -> {
            Set<String> needed = new HashSet<>(due);
            needed.removeAll(still);
            suspects.removeIf(needed::contains);
            List<String> orphans = new ArrayList<>();
            List<String> markers = new ArrayList<>();
            still.stream()
                    .sorted()
                    .forEach(key -> (key.startsWith(ObjectKeys.SWEEP_PREFIX) ? markers : orphans).add(key));
            return delete(orphans).thenAccept(this::count).thenCompose(nothing -> resolve(markers));
        });
    }

    private void count(List<String> orphans) {
        if (!orphans.isEmpty()) {
            deleted.increment(orphans.size());
            LOG.info(
                    "Deleted {} orphaned objects that are unknown to the metadata quorum; the first is {}",
                    orphans.size(),
                    orphans.get(0));
        }
    }

    /** Replaces markers by the suspects that they cover. */
    private CompletableFuture<Void> resolve(List<String> markers) {
        return garbage.coveredBy(markers)
                .thenCompose(covered -> {
                    covered.forEach(suspects::see);
                    return covered.isEmpty() ? CompletableFuture.completedFuture(null) : suspects.save();
                })
                .thenCompose(nothing -> delete(markers))
                .thenAccept(gone -> LOG.debug("Looked up the objects of {} markers", gone.size()));
    }

    /** Completes with the keys that were deleted. The others remain suspects. */
    private CompletableFuture<List<String>> delete(List<String> keys) {
        if (keys.isEmpty() || closed) {
            return CompletableFuture.completedFuture(List.of());
        }
        return parts.objectStore().delete(keys).thenApply(outcome -> {
            outcome.failed()
                    .forEach((key, reason) ->
                            LOG.warn("Failed to delete orphaned object {} ({}); will retry", key, reason));
            List<String> gone = keys.stream()
                    .filter(key -> !outcome.failed().containsKey(key))
                    .toList();
            suspects.removeIf(Set.copyOf(gone)::contains);
            return gone;
        });
    }

    @Override
    public void close() {
        closed = true;
        timer.cancel();
    }
}
