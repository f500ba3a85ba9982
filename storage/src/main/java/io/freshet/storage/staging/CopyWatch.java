// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.StagedObject;
import io.freshet.wal.replica.StagingDisk;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While objects are staged, queries their nodes: it writes the copies that a node lacks, and estimates when the disks will be full. One round
 * runs at a time. Thread-safe.
 */
public final class CopyWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopyWatch.class);
    static final long PERIOD_MS = 2_000;
    /** The growth of the backlog is averaged over this time. */
    private static final long WINDOW_MS = 60_000;

    private final StagingParts parts;
    private final BacklogUpload backlog;
    private final Scheduler.Cancellable timer;
    private final AtomicBoolean isQuerying = new AtomicBoolean();
    /** The nodes to which a copy is in flight. */
    private final Set<Integer> receiving = ConcurrentHashMap.newKeySet();

    private final Deque<Sample> samples = new ArrayDeque<>();
    private volatile Backlog last = Backlog.NONE;
    private volatile boolean isClosed;

    /**
     * The staged objects of the whole cluster.
     *
     * @param ageMs how long this broker has seen a backlog
     * @param leftMs the time until objects can no longer be staged; empty if they can, and the backlog does not grow
     * @param nodes those whose disks hold it
     */
    public record Backlog(
            int objects, long sizeBytes, int lostObjects, long ageMs, OptionalLong leftMs, Set<Integer> nodes) {
        public static final Backlog NONE = new Backlog(0, 0, 0, 0, OptionalLong.empty(), Set.of());
    }

    private record Sample(long atMs, long firstAtMs, int objects, Map<Integer, Long> bytesByNode) {}

    public CopyWatch(StagingParts parts, BacklogUpload backlog) {
        this.parts = parts;
        this.backlog = backlog;
        this.timer = parts.scheduler().scheduleRepeatedly(PERIOD_MS, this::query);
    }

    public Backlog backlog() {
        return parts.catalog().all().isEmpty() ? Backlog.NONE : last;
    }

    private void query() {
        if (!isQuerying.compareAndSet(false, true)) {
            return;
        }
        List<StagedObject> all = parts.catalog().all().stream()
                .filter(entry -> entry.state() != StagedObject.State.WRITING)
                .toList();
        List<StagedObject> own = backlog.own();
        Map<Integer, Long> bytesByNode = new TreeMap<>();
        all.forEach(entry -> entry.nodes().forEach(node -> bytesByNode.merge(node, entry.sizeBytes(), Long::sum)));
        Map<Integer, Long> rooms = new ConcurrentHashMap<>();
        CompletableFuture<?>[] queries = bytesByNode.keySet().stream()
                .map(node -> parts.call(node, PERIOD_MS, disk -> disk.status(true))
                        .thenAccept(status -> {
                            rooms.put(node, status.roomBytes());
                            complete(node, status, own);
                        }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(queries).whenComplete((done, error) -> {
            last = estimate(all, bytesByNode, rooms);
            isQuerying.set(false);
        });
    }

    private Backlog estimate(List<StagedObject> all, Map<Integer, Long> bytesByNode, Map<Integer, Long> rooms) {
        if (all.isEmpty()) {
            samples.clear();
            return Backlog.NONE;
        }
        long nowMs = parts.nowMs();
        samples.add(
                new Sample(nowMs, samples.isEmpty() ? nowMs : samples.element().firstAtMs, all.size(), bytesByNode));
        samples.removeIf(sample -> nowMs - sample.atMs > WINDOW_MS);
        Sample first = samples.element();
        long spanMs = nowMs - first.atMs;
        // Two copies suffice, so one full disk of three stops nothing.
        double diskSpans = rooms.entrySet().stream()
                .mapToDouble(room -> spans(
                        room.getValue(),
                        bytesByNode.getOrDefault(room.getKey(), 0L)
                                - first.bytesByNode.getOrDefault(room.getKey(), 0L)))
                .sorted()
                .skip(rooms.size() < StagedWrite.COPIES ? 0 : 1)
                .findFirst()
                .orElse(Double.POSITIVE_INFINITY);
        double spans = backlog.stagingFailure().isPresent()
                ? 0
                : Math.min(diskSpans, spans(StagedWrite.MAX_OBJECTS - all.size(), all.size() - first.objects));
        return new Backlog(
                all.size(),
                all.stream().mapToLong(StagedObject::sizeBytes).sum(),
                (int) all.stream()
                        .filter(entry -> entry.state() == StagedObject.State.LOST)
                        .count(),
                nowMs - first.firstAtMs,
                Double.isInfinite(spans) ? OptionalLong.empty() : OptionalLong.of((long) (spans * (double) spanMs)),
                bytesByNode.keySet());
    }

    private static double spans(long room, long growth) {
        return growth > 0 ? (double) Math.max(0, room) / (double) growth : Double.POSITIVE_INFINITY;
    }

    /** Once the store accepts puts again, uploading an object is better than copying it. */
    private void complete(int node, StagingDisk.Status status, List<StagedObject> own) {
        List<StagedObject> lacking = own.stream()
                .filter(entry -> entry.state() == StagedObject.State.WRITTEN
                        && entry.nodes().contains(node))
                .filter(entry -> !status.objectIds().contains(entry.objectId()))
                .toList();
        if (!lacking.isEmpty() && !status.isLeaving() && receiving.add(node)) {
            copy(node, lacking.iterator());
        }
    }

    private void copy(int node, Iterator<StagedObject> lacking) {
        if (isClosed || !lacking.hasNext() || !backlog.isStoreFailing()) {
            receiving.remove(node);
            return;
        }
        StagedObject entry = lacking.next();
        List<Integer> sources =
                entry.nodes().stream().filter(other -> other != node).toList();
        StagedCopy.transfer(
                        parts,
                        entry,
                        sources,
                        source -> StagedWrite.copy(parts, node, entry.objectId(), entry.sizeBytes(), 0, source))
                .whenComplete((isCopied, error) -> {
                    if (error == null) {
                        parts.scheduler().schedule(0, () -> copy(node, lacking));
                    } else {
                        LOG.debug("Failed to copy the staged object {} to node {}", entry.objectId(), node, error);
                        receiving.remove(node);
                    }
                });
    }

    @Override
    public void close() {
        isClosed = true;
        timer.cancel();
    }
}
