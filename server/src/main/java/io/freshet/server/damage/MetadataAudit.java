// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.RegistryView;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.metadata.mirror.MirrorReader;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the objects whose contents the quorum has too, and writes the lost and damaged ones again: the store's two ownership objects, the
 * metadata mirror and the schema registry's log. Only {@link #unrepaired} is thread-safe.
 */
final class MetadataAudit {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataAudit.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Backoff POLLING = new Backoff(100, 20_000);
    private static final int MAX_POLLS = 20;
    /** Two for each of the segments that a mirror usually has at most. */
    private static final int MIRROR_REQUESTS = 1024;

    private final ObjectStore store;
    private final ObjectMirrorStore mirror;
    private final MetadataNode metadata;
    private final String clusterId;
    private final StoreMark mark;
    private final Map<String, String> found = new TreeMap<>();
    private volatile int unrepaired;

    /** @param rewritten the damage that was repaired, by key or prefix */
    record Result(Map<String, String> rewritten, @Nullable String newestMirrorKey) {}

    MetadataAudit(ObjectStore store, MetadataNode metadata, String clusterId, StoreMark mark) {
        this.store = store;
        this.mirror = new ObjectMirrorStore(store);
        this.metadata = metadata;
        this.clusterId = clusterId;
        this.mark = mark;
    }

    /** The number of damaged objects that the last run has found, if it has not completed. */
    int unrepaired() {
        return unrepaired;
    }

    /** An estimate of the requests of one run. */
    long requests() {
        try (RegistryView state = metadata.registry()) {
            return MIRROR_REQUESTS + 2 * state.revision();
        }
    }

    /**
     * @param isRequested whether an operator has started it
     * @throws FreshetException FENCED if the store is not the cluster's
     */
    Result run(boolean isRequested) {
        found.clear();
        // A broker that has outlived its quorum must not write.
        await(metadata.controller().barrier());
        auditOwnership(isRequested);
        auditRegistry();
        auditMirror();
        unrepaired = 0;
        List<String> segments = await(mirror.list(MirrorKeys.logPrefix(clusterId)));
        return new Result(new TreeMap<>(found), segments.isEmpty() ? null : segments.get(segments.size() - 1));
    }

    /**
     * Either object proves that this is the cluster's store. A lifecycle rule deletes these two first, so the loss of both stays visible
     * until an operator repairs it. The mount point of a missing volume rejects the write.
     */
    private void auditOwnership(boolean isRequested) {
        byte[] name = MirrorReader.clusterObject(clusterId);
        Optional<byte[]> storedName = intact(() -> await(mirror.read(MirrorKeys.CLUSTER)));
        boolean hasName = storedName.filter(bytes -> Arrays.equals(bytes, name)).isPresent();
        Optional<StoreOwner> owner =
                intact(() -> StoreOwner.decode(await(mirror.read(StoreOwner.KEY)), StoreOwner.KEY));
        boolean isOwn = owner.filter(stored ->
                        stored.clusterId().equals(clusterId) && stored.mark().mayFollow(mark))
                .isPresent();
        boolean isTransferred = owner.filter(stored ->
                        !stored.clusterId().equals(clusterId) && !stored.mark().equals(mark))
                .isPresent();
        boolean mayClaim = isRequested && owner.isEmpty() && storedName.isEmpty();
        if (!isOwn && !mayClaim && (isTransferred || !hasName)) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    StoreOwner.KEY + " in " + store.describe() + " does not identify cluster " + clusterId
                            + ". Check that the store is mounted and was not transferred. If it is the right one, delete that object and "
                            + MirrorKeys.CLUSTER + " if they exist, and run bin/freshet storage repair");
        }
        if (!isOwn) {
            rewrite(StoreOwner.KEY, new StoreOwner(clusterId, 0, mark).encode());
        }
        if (!hasName
                && (mirrorEndOffset() > 0
                        || !await(mirror.list(MirrorKeys.logPrefix(clusterId))).isEmpty())) {
            rewrite(MirrorKeys.CLUSTER, name);
        }
    }

    private void rewrite(String key, byte[] content) {
        report(key, "missing or damaged");
        await(store.put(key, List.of(ByteBuffer.wrap(content))));
    }

    private void auditRegistry() {
        try (RegistryView state = metadata.registry()) {
            RegistryLogAudit log = new RegistryLogAudit(store, state);
            List<String> lost = log.verify();
            if (!lost.isEmpty()) {
                lost.forEach(key -> report(key, "missing or damaged"));
                log.replaceLost();
            }
        }
    }

    private void auditMirror() {
        // The leader may delete obsolete objects during the first read.
        if (IntStream.range(0, 2).anyMatch(read -> isMirrorIntact())) {
            return;
        }
        report(MirrorKeys.PREFIX, "an object of the metadata mirror is missing or damaged");
        await(metadata.controller().submit(BrokerCommandTypes.AUDIT_MIRROR, true));
        for (int poll = 1; poll <= MAX_POLLS; poll++) {
            // A synchronous mirror advances only with a commit.
            await(metadata.controller().barrier());
            Threads.pause(Duration.ofMillis(POLLING.delayMs(poll)));
            if (isMirrorIntact()) {
                return;
            }
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The quorum leader has not replaced the damaged metadata mirror; check its log, and retry");
    }

    /** 0 if there is no mirror, or if the quorum cannot audit it yet. */
    private long mirrorEndOffset() {
        return FreshetVersion.of(metadata.image()) < FreshetVersion.MIRROR_AUDIT
                ? 0
                : await(metadata.controller().submit(BrokerCommandTypes.AUDIT_MIRROR, false));
    }

    private boolean isMirrorIntact() {
        long endOffset = mirrorEndOffset();
        return endOffset == 0
                || intact(() -> MirrorReader.forEachRecord(mirror, clusterId, ignored -> {}))
                                .orElse(0L)
                        >= endOffset;
    }

    private void report(String key, String damage) {
        LOG.warn(
                "{} in {}: {}. It is written again from the metadata; check the store's lifecycle rules",
                key,
                store.describe(),
                damage);
        found.put(key, damage);
        unrepaired = found.size();
    }

    private static <T> Optional<T> intact(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (FreshetException e) {
            requireDamage(e);
            return Optional.empty();
        }
    }

    static void requireDamage(FreshetException error) {
        if (error.kind() != ErrorKind.MISSING && error.kind() != ErrorKind.CORRUPT) {
            throw error;
        }
    }

    private static <T> T await(CompletableFuture<T> request) {
        return Waiting.on("the audit of the metadata in the object store", TIMEOUT, request);
    }
}
