// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.runtime.TaskBatch;
import io.freshet.wal.Urgency;
import io.freshet.wal.WalEntry;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty cycle of one S3 WAL: gathers queued entries into a batch, closes it when {@link BatchPacer} decides, puts it as the next slot
 * alongside those already in flight, and completes entries strictly in slot order. Single writer: everything runs as a task or round of
 * {@link SerialTasks}; the volatile fields may be read from anywhere. Nothing here blocks.
 */
public final class SlotLane implements SlotWrite.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(SlotLane.class);
    private static final long STALL_LOG_PERIOD_NS = TimeUnit.SECONDS.toNanos(30);

    /** From this size, waking another thread costs little compared with a slot's checksums. */
    private static final int LARGE_SLOT_BYTES = 1 << 20;

    /** The minimum time between small slots while trims are overdue. */
    private static final long SPARING_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Trims are overdue when the WAL has this many times the slots that start an upload. */
    private static final int OVERDUE_FACTOR = 3;

    private final Parts parts;
    private final SlotProtocol.UploadLimits limits;
    private final S3WalConfig config;
    private final Queue<WalEntry> entries;
    private final OpenBatch batch;
    private final LongAdder pendingBytes;
    private final BatchPacer pacer;
    private final ExpeditedSlots expedited;
    private final FenceWatch fenceWatch;
    private final SlotIds ids;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final ArrayDeque<SlotWrite> inFlight = new ArrayDeque<>();
    private final ArrayDeque<Awaited> awaited = new ArrayDeque<>();
    private long inFlightBytes;
    private long nextSlot;
    private long launchedAtNs;
    private Scheduler.@Nullable Cancellable timer;
    private long timerDueNs;
    private boolean isProving;
    private boolean isClosing;
    private boolean isHurried;
    private boolean isHeld;
    private long stallLoggedAtNs;
    private volatile long ackedSlots;
    private volatile long lastExpeditedSlot = -1;
    private volatile int slotsInFlight;
    private volatile @Nullable FreshetException stalledBy;
    private volatile @Nullable FreshetException failure;
    private volatile boolean hasEnded;

    private record Awaited(long endSlot, CompletableFuture<Boolean> isAcknowledged) {}

    /** The collaborators of a lane, made at opening. */
    public record Parts(
            S3WalConfig config,
            WalRegistry registry,
            SlotFormat format,
            SlotWrite.Context slots,
            S3WalServices services,
            SlotTrimmer trimmer) {
        /** For messages. */
        public String name() {
            return "the " + slots.walName();
        }
    }

    /** @param opened the last time at which the WAL was known not to be fenced */
    public SlotLane(
            Parts parts,
            SlotProtocol.UploadLimits limits,
            Queue<WalEntry> entries,
            LongAdder pendingBytes,
            FenceWatch.Proof opened) {
        this.parts = parts;
        this.limits = limits;
        this.config = parts.config;
        this.entries = entries;
        this.batch = new OpenBatch(entries, config.batching().maxBytes());
        this.pendingBytes = pendingBytes;
        this.pacer = new BatchPacer(config.batching(), now());
        this.expedited = new ExpeditedSlots(config.batching(), now());
        this.fenceWatch = new FenceWatch(parts.services.clock(), config.proofLimitMs(), opened);
        this.ids = new SlotIds(parts.registry, maxSlots(), parts.slots.tasks(), parts.slots.retries(), this::fail);
        this.stallLoggedAtNs = now() - STALL_LOG_PERIOD_NS;
        ids.prepare();
    }

    /** The number of slots that fill the WAL, however small they are; 0 if only their bytes count. */
    private long maxSlots() {
        return limits.minSlotBytes() == 0 ? 0 : config.capacityBytes() / limits.minSlotBytes();
    }

    private String name() {
        return parts.slots.walName();
    }

    private long now() {
        return parts.services.clock().nanoTime();
    }

    /** While it is held, the lane puts no slot. Within a task. */
    public void hold(boolean holds) {
        isHeld = holds;
    }

    /** The open batch is put without waiting for company. Within a task. */
    public void hurry() {
        isHurried = true;
    }

    /** A client waits for the entries so far, which may be in flight already. Within a task. */
    public void expedite(Urgency urgency) {
        if (!batch.isEmpty() || !entries.isEmpty()) {
            expedited.signal(now(), urgency);
        }
    }

    /** Puts every batch that is due; arms a timer for the next one. */
    public void round() {
        if (failure != null || hasEnded) {
            failQueued();
            return;
        }
        while (isBatchReady()) {
            long nowNs = now();
            long lingerNs = isClosing || isHurried ? 0 : Math.max(lingerNs(nowNs), sparingNs(nowNs));
            long delayNs = inFlight.isEmpty()
                    ? Math.min(
                            lingerNs,
                            expedited.delayNs(nowNs, parts.slots.targets().medianNs()))
                    : lingerNs;
            if (delayNs > 0) {
                // A replica responds about as soon as a timer would fire.
                if (inFlight.isEmpty() || parts.slots.targets().arePaced()) {
                    arm(nowNs, delayNs);
                }
                return;
            }
            launch(nowNs, lingerNs > 0);
            if (failure != null) {
                return;
            }
        }
        if (batch.isEmpty()) {
            isHurried = false;
        }
        if (isClosing && batch.isEmpty() && inFlight.isEmpty()) {
            end();
        }
    }

    private long lingerNs(long nowNs) {
        return pacer.delayNs(
                nowNs,
                batch.openedAtNs(),
                batch.isFull(),
                inFlight.isEmpty(),
                parts.slots.targets().medianNs());
    }

    /** A small slot takes as much space as one of the minimum size, so the WAL lasts longer without trims if entries share slots. */
    private long sparingNs(long nowNs) {
        boolean isOverdue = ackedSlots - parts.trimmer.startLsn() >= (long) OVERDUE_FACTOR * limits.slots();
        return isOverdue && batch.sizeBytes() < limits.minSlotBytes() ? launchedAtNs + SPARING_PERIOD_NS - nowNs : 0;
    }

    private boolean isBatchReady() {
        batch.gather(now());
        return !batch.isEmpty()
                && !isHeld
                && inFlight.size() < config.flight().maxSlots()
                && (inFlight.isEmpty()
                        || inFlightBytes + batch.sizeBytes() <= config.flight().maxBytes())
                && ids.hasNext();
    }

    private void arm(long nowNs, long delayNs) {
        long dueNs = nowNs + delayNs;
        if (timer != null) {
            if (timerDueNs - dueNs <= 0) {
                return;
            }
            timer.cancel();
        }
        timerDueNs = dueNs;
        long delayMs = TimeUnit.NANOSECONDS.toMillis(delayNs + 999_999);
        timer = parts.slots.retries().after(delayMs, () -> timer = null);
    }

    private void disarm() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void launch(long nowNs, boolean isExpedited) {
        disarm();
        long openedAtNs = batch.openedAtNs();
        List<WalEntry> entriesOfSlot = batch.entries();
        SlotName name = new SlotName(
                new SlotKey(config.brokerId(), config.brokerEpoch(), nextSlot), config.brokerId(), ids.next());
        boolean isLarge = batch.isFull() || batch.sizeBytes() >= LARGE_SLOT_BYTES;
        SlotWrite slot = new SlotWrite(parts.slots, name, isLarge, entriesOfSlot, openedAtNs, this);
        expedited.closed(nowNs, isExpedited);
        if (isExpedited) {
            lastExpeditedSlot = nextSlot;
            parts.slots.metrics().expedited();
        }
        batch.close();
        pacer.closed(nowNs);
        launchedAtNs = nowNs;
        parts.slots.metrics().closed(nowNs - openedAtNs);
        nextSlot++;
        inFlight.add(slot);
        inFlightBytes += slot.payloadBytes();
        slotsInFlight = inFlight.size();
        slot.start(ackedSlots);
    }

    @Override
    public void written(SlotWrite slot) {
        stalledBy = null;
        acknowledge();
    }

    /** A store was admitted or revoked. Within a task. */
    void resumeSlots() {
        inFlight.forEach(SlotWrite::sendToAll);
    }

    /** Completes from the oldest slot on, as far as they are written. */
    private void acknowledge() {
        SlotWrite slot;
        while (failure == null && (slot = inFlight.peek()) != null && slot.isWritten()) {
            if (fenceWatch.isProofDue()) {
                requestProof();
                return;
            }
            inFlight.remove();
            inFlightBytes -= slot.payloadBytes();
            slotsInFlight = inFlight.size();
            fenceWatch.proved(slot.startedAtNs(), slot.startedAtWallMs());
            if (inFlight.isEmpty()) {
                expedited.written(now(), slot.payloadBytes(), batch.sizeBytes());
            }
            SlotWrite written = slot;
            TaskBatch.collect(() -> complete(written));
            completeAwaited();
        }
    }

    /** The first slot that has not been put. Within a task. */
    public long nextSlot() {
        return nextSlot;
    }

    /** Completes with true when all slots below {@code endSlot} are acknowledged, or with false if the lane stops. Within a task. */
    public CompletableFuture<Boolean> whenAcknowledged(long endSlot) {
        Awaited one = new Awaited(endSlot, new CompletableFuture<>());
        awaited.add(one);
        completeAwaited();
        return one.isAcknowledged;
    }

    private void completeAwaited() {
        boolean isStopped = failure != null || hasEnded;
        while (!awaited.isEmpty() && (isStopped || awaited.element().endSlot <= ackedSlots)) {
            awaited.remove().isAcknowledged.complete(!isStopped);
        }
    }

    /** Within a task. */
    public FenceWatch fenceWatch() {
        return fenceWatch;
    }

    private void complete(SlotWrite slot) {
        long lsn = slot.slot();
        slot.finish();
        parts.trimmer.acknowledged(lsn, slot.sizeBytes());
        List<WalEntry> completed = slot.entries();
        for (int i = 0; i < completed.size(); i++) {
            WalEntry entry = completed.get(i);
            pendingBytes.add(-entry.payloadSizeBytes());
            try {
                entry.onDurable(lsn);
            } catch (RuntimeException | Error e) {
                LOG.error(
                        "The completion callback of a WAL entry of stream {} threw an exception", entry.streamId(), e);
            }
        }
        ackedSlots = slot.slot() + 1;
        parts.slots.metrics().durable(now() - slot.openedAtNs(), slot.sizeBytes(), completed.size());
    }

    /**
     * After a pause long enough for a fence to have been written and deleted, only the quorum can confirm that there was none, because a
     * fence is deleted when the WAL is sealed and retired. Whether this broker is currently fenced is irrelevant.
     */
    private void requestProof() {
        if (isProving) {
            return;
        }
        isProving = true;
        long atNs = now();
        long atWallMs = parts.services.clock().wallMs();
        parts.slots
                .retries()
                .repeat(Integer.MAX_VALUE, () -> parts.registry.refreshed(config.brokerId(), config.brokerEpoch()))
                .whenComplete((present, error) -> {
                    isProving = false;
                    if (error == null && present.filter(wal -> !wal.isSealed()).isPresent()) {
                        fenceWatch.proved(atNs, atWallMs);
                        acknowledge();
                    } else {
                        fail(new FreshetException(
                                ErrorKind.FENCED,
                                "The " + name()
                                        + " was sealed by another process while this broker was inactive; the broker must re-register",
                                error));
                    }
                });
    }

    @Override
    public void failed(SlotWrite slot, FreshetException cause) {
        fail(cause);
    }

    @Override
    public void stalled(SlotWrite slot, FreshetException cause, int failures) {
        stalledBy = cause;
        long nowNs = now();
        if (nowNs - stallLoggedAtNs >= STALL_LOG_PERIOD_NS) {
            stallLoggedAtNs = nowNs;
            LOG.warn(
                    "Failed to write slot '{}' after {} rounds of retries ({}); produce requests to the {}"
                            + " wait until the write succeeds",
                    slot.key(),
                    failures,
                    cause.getMessage(),
                    name());
        }
    }

    /** Stops the lane for good: everything handed over and not yet acknowledged fails, and whatever comes later. */
    public void fail(FreshetException cause) {
        if (failure != null || hasEnded) {
            return;
        }
        failure = cause;
        LOG.error("The {} stopped: {}", name(), cause.getMessage());
        disarm();
        parts.trimmer.fail(cause);
        inFlight.forEach(SlotWrite::abandon);
        SlotWrite slot;
        while ((slot = inFlight.poll()) != null) {
            slot.entries().forEach(entry -> fail(entry, cause));
        }
        slotsInFlight = 0;
        completeAwaited();
        failQueued();
        if (isClosing) {
            end();
        }
    }

    private void failQueued() {
        FreshetException cause = failure != null ? failure : closed();
        batch.close().forEach(entry -> fail(entry, cause));
        WalEntry entry;
        while ((entry = entries.poll()) != null) {
            fail(entry, cause);
        }
    }

    private FreshetException closed() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, "The " + name() + " is closed; retry after the broker has restarted");
    }

    private void fail(WalEntry entry, FreshetException cause) {
        pendingBytes.add(-entry.payloadSizeBytes());
        try {
            entry.onFailed(cause);
        } catch (RuntimeException e) {
            LOG.error("The failure callback of a WAL entry of stream {} threw an exception", entry.streamId(), e);
        }
    }

    /** Ends the lane once all entries are durable or failed; those that the store does not take within the timeout fail. */
    public CompletableFuture<Void> shutdown(int timeoutMs) {
        if (!isClosing) {
            isClosing = true;
            if (failure != null) {
                end();
            } else {
                disarm();
                parts.slots.retries().after(timeoutMs, () -> fail(closed()));
            }
        }
        return ended;
    }

    private void end() {
        if (!hasEnded) {
            hasEnded = true;
            disarm();
            parts.trimmer.fail(closed());
            failQueued();
            ended.complete(null);
        }
    }

    public long endLsn() {
        return ackedSlots;
    }

    public long lastExpeditedSlot() {
        return lastExpeditedSlot;
    }

    /** False after a failure, and after the shutdown. */
    public boolean isRunning() {
        return failure == null && !hasEnded;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    @Nullable
    public FreshetException failure() {
        return failure;
    }

    @Nullable
    public FreshetException stalledBy() {
        return stalledBy;
    }

    public int slotsInFlight() {
        return slotsInFlight;
    }
}
