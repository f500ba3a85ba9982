// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.ownership.NewestObjects;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.broker.ownership.StoreOwnerFile;
import io.freshet.broker.ownership.StoreOwnershipCheck;
import io.freshet.broker.ownership.StoreOwnershipCheck.Claimant;
import io.freshet.broker.ownership.StoreOwnershipCheck.StoreState;
import io.freshet.broker.ownership.StoreOwnershipCheck.Verdict;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.ObjectState;
import io.freshet.metadata.state.OfflineObjectState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.server.MetadataWiring;
import io.freshet.server.StorageWiring;
import io.freshet.server.StorageWiring.OpenedStore;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.Readiness;
import io.freshet.server.quorum.QuorumReads;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts or rejects the object store at startup, before anything is written to it. The store must belong to this cluster and contain the
 * newest objects known to the quorum. Blocks; used by one thread.
 */
public final class StoreAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(StoreAdmission.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int LOOKED_UP = 3;
    private static final int LOOKS = 10;
    private static final int LISTED = 1000;

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private final StorageWiring wiring;
    private final OpenedStore opened;
    private final StoreRejection rejection;
    private OwnerObject owner;
    private @Nullable StoreMark admitted;

    public StoreAdmission(ServerConfig config, NodeRuntime runtime, StorageWiring wiring, OpenedStore opened) {
        this.config = config;
        this.runtime = runtime;
        this.wiring = wiring;
        this.opened = opened;
        this.owner = opened.owner();
        this.rejection = new StoreRejection(config.storageUri(), opened.store().describe());
    }

    private Path directory() {
        return config.metadataDirectory();
    }

    /**
     * The first check, when only the cluster's directory, if any, is known. Rejects a store that belongs to another cluster.
     *
     * @param mayRestore whether an unformatted directory becomes that of the cluster whose mirror the store holds, if it has one
     * @throws FreshetException INVALID if the store does not match this directory
     */
    void requireOwn(boolean mayRestore) {
        Optional<String> named = owner.clusterId();
        if (MetadataFormat.isFormatted(directory())) {
            Claimant cluster = claimant(0, Optional.empty());
            if (StoreOwnershipCheck.evaluate(cluster, storeState(List.of(), false)) == Verdict.ANOTHERS) {
                throw rejection.another(cluster.clusterId(), named.orElseThrow(), directory());
            }
            return;
        }
        if (mayRestore && owner.mirrored().isPresent()) {
            if (!named.equals(owner.mirrored())) {
                throw rejection.oldMirror(owner.mirrored().orElseThrow(), named.orElseThrow());
            }
            return;
        }
        if (named.isPresent()) {
            throw rejection.ownedButUnformatted(named.get(), directory());
        }
        Optional<String> found = firstKey();
        if (found.isPresent()) {
            throw rejection.usedButUnformatted(found.get(), directory());
        }
    }

    /**
     * The second look, when the metadata log was replayed; then the store is this cluster's by name. Returns which store it is.
     *
     * @throws FreshetException INVALID if the store is not the one that the quorum knows
     */
    public StoreMark admit(MetadataNode metadata) {
        return wiring.retried(() -> tryAdmit(metadata));
    }

    private StoreMark tryAdmit(MetadataNode metadata) {
        StoreMark before = admitted;
        if (before != null) {
            return before;
        }
        // The order matters: a broker claims its store before reporting it to the quorum, possibly after the store was
        // opened here.
        Optional<StoreMark> known = MemberState.store(metadata.manifests().members());
        if (owner.stored().isEmpty()) {
            owner = OwnerObject.readDespiteDamage(opened.store(), MetadataFormat.clusterId(directory()));
        }
        if (known.isPresent()
                && owner.stored().isPresent()
                && owner.clusterId().equals(Optional.of(MetadataFormat.clusterId(directory())))
                && OwnerObject.isNearly(
                        owner.stored().get().mark().storeId().toString(),
                        known.get().storeId().toString())) {
            owner = new OwnerObject(Optional.empty(), owner.mirrored(), true);
        }
        Found found = inspect(metadata);
        Claimant cluster = claimant(found.objects.size(), known);
        if (owner.isDamaged() && known.isEmpty()) {
            throw rejection.damagedOwner(owner.damagedKey());
        }
        Optional<String> stranger = Optional.empty();
        if (found.objects.isEmpty()) {
            stranger = owner.clusterId().isEmpty() ? stranger(metadata) : ofPredecessor(metadata, cluster);
        }
        StoreState store = storeState(found.missing, stranger.isPresent());
        StoreMark mark = switch (StoreOwnershipCheck.evaluate(cluster, store)) {
            case OURS, UNCLAIMED -> own(cluster);
            case INHERITED -> inherit(cluster.clusterId());
            case ANOTHERS ->
                throw rejection.another(cluster.clusterId(), store.owner().orElseThrow(), directory());
            case BEHIND -> throw behind(metadata, cluster.clusterId(), found);
            case STRANGERS -> throw rejection.strangers(cluster.clusterId(), stranger.orElse(""));
            case PREDECESSORS -> throw rejection.predecessors(cluster.clusterId(), stranger.orElse(""));
            case EMPTIED -> throw rejection.emptied(cluster.clusterId());
            case SECOND -> throw rejection.second(cluster.clusterId());
        };
        if (!Optional.of(cluster.clusterId()).equals(cluster.rememberedOwner())) {
            StoreOwnerFile.save(directory(), cluster.clusterId());
        }
        admitted = mark;
        return mark;
    }

    /**
     * Runs the second check before a mirror is opened, because the node writes to the mirror as soon as it starts. If the store's owner is
     * this cluster, the database from the last run is sufficient; otherwise a node without a mirror is started just for this check.
     */
    void admitBeforeMirror() {
        boolean looksRight = OfflineObjectState.read(directory(), owner.lossAcceptedTo(), LOOKED_UP)
                .filter(this::isAllThere)
                .isPresent();
        if (looksRight && !owner.isDamaged()) {
            return;
        }
        PrometheusMeterRegistry unread = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        NodeRuntime trial = new NodeRuntime(
                runtime.clock(),
                runtime.scheduler(),
                runtime.randomness(),
                unread,
                runtime.security(),
                new HealthChecks(config.nodeId(), true));
        try (OpenedParts parts = new OpenedParts()) {
            parts.add("metrics", unread::close);
            admit(new MetadataWiring(config, trial)
                    .start(Optional.empty(), new Readiness(trial.clock(), trial.health()), parts));
        }
    }

    /** Whether the store, which names this cluster, has what the last run counted on; a cluster without objects knows its store by the mark. */
    private boolean isAllThere(OfflineObjectState last) {
        if (last.newest().isEmpty()) {
            return owner.stored().isPresent()
                    && last.store()
                            .filter(owner.stored().get().mark()::mayFollow)
                            .isPresent();
        }
        return owner.clusterId().isPresent()
                && wiring.retried(() -> missing(last.newest())).isEmpty();
    }

    private Claimant claimant(int liveObjects, Optional<StoreMark> store) {
        return new Claimant(
                MetadataFormat.clusterId(directory()), StoreOwnerFile.load(directory()), liveObjects, store);
    }

    private StoreState storeState(List<Long> missing, boolean hasStrangers) {
        return new StoreState(owner.clusterId(), owner.stored().map(StoreOwner::mark), missing, hasStrangers);
    }

    /** A rebuilt cluster keeps the origin of its predecessor. */
    private StoreMark newMark() {
        boolean isEarlier = owner.stored()
                .filter(stored -> stored.mark().isOfEarlierRelease())
                .isPresent();
        return new StoreMark(
                isEarlier ? runtime.randomness().nextUuid() : StoreMark.newStoreId(runtime.randomness()), 0);
    }

    private void prove() {
        if (!opened.isProven()) {
            wiring.prove(opened.store());
        }
    }

    private FreshetException behind(MetadataNode metadata, String clusterId, Found found) {
        List<String> partitions = PartitionsOfObjects.names(metadata, found.missing);

        return rejection.behind(clusterId, found.objects, found.missing, partitions);
    }

    private StoreMark inherit(String clusterId) {
        LOG.info(
                "{} now belongs to cluster {}, whose metadata was rebuilt from the object store; "
                        + "the previous owner was cluster {}",
                opened.store().describe(),
                clusterId,
                owner.clusterId().orElse(""));
        prove();
        StoreMark mark = newMark();
        OwnerObject.handOver(opened.store(), new StoreOwner(clusterId, 0, mark), false);
        return mark;
    }

    /** Writes the cluster's name where none is. */
    private StoreMark own(Claimant cluster) {
        prove();
        Optional<StoreOwner> stored = owner.stored();
        StoreOwner wanted = stored.orElseGet(
                () -> new StoreOwner(cluster.clusterId(), 0, cluster.store().orElseGet(this::newMark)));
        if (owner.isDamaged()) {
            String key = owner.rewrite(opened.store(), wanted);
            LOG.warn(
                    "{} in {} was damaged, and was written again from the metadata",
                    key,
                    opened.store().describe());
            return wanted.mark();
        }
        if (stored.isPresent() || OwnerObject.claim(opened.store(), wanted)) {
            return wanted.mark();
        }
        StoreOwner winner = OwnerObject.read(opened.store())
                .stored()
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        StoreOwner.KEY + " in " + opened.store().describe()
                                + " was deleted during startup; find out what deletes it, and then restart the "
                                + "broker"));
        if (!winner.clusterId().equals(cluster.clusterId())) {
            throw rejection.another(cluster.clusterId(), winner.clusterId(), directory());
        }
        return winner.mark();
    }

    /** Which of the newest live objects the store has. One that is missing counts only if the quorum still needs it after that. */
    private Found inspect(MetadataNode metadata) {
        QuorumReads quorum = new QuorumReads(metadata);
        for (int look = 1; ; look++) {
            List<LiveObject> newest = NewestObjects.find(quorum::objects, owner.lossAcceptedTo(), LOOKED_UP);
            List<Long> missing = missing(newest);
            if (missing.isEmpty()) {
                return new Found(newest, missing);
            }
            List<ObjectState> states = Waiting.on(
                    "the request for the object states to the metadata quorum",
                    TIMEOUT,
                    metadata.controller().readObjectStates(missing));
            if (look == LOOKS || states.stream().allMatch(state -> state == ObjectState.LIVE)) {
                return new Found(newest, missing);
            }
        }
    }

    /**
     * Tolerates one damaged object in a store that has an owner. If it is absent, the next ID must exist: each broker has its own range of
     * IDs, so an older copy of the store can have higher ones.
     */
    private List<Long> missing(List<LiveObject> objects) {
        List<CompletableFuture<Optional<ObjectStat>>> stats = objects.stream()
                .map(object -> opened.store().stat(ObjectKeys.dataKey(object.objectId())))
                .toList();
        List<Long> present = new ArrayList<>();
        List<Long> missing = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            long sizeBytes = objects.get(i).sizeBytes();
            Optional<ObjectStat> found = Waiting.on("the lookup of the newest objects", TIMEOUT, stats.get(i));
            if (found.isPresent()) {
                present.add(objects.get(i).objectId());
            }
            if (found.filter(stat -> stat.sizeBytes() == sizeBytes).isEmpty()) {
                missing.add(objects.get(i).objectId());
            }
        }
        boolean isDamage =
                missing.size() == 1 && (present.contains(missing.get(0)) || present.contains(missing.get(0) + 1));
        return isDamage && owner.stored().isPresent() ? List.of() : missing;
    }

    /** The first object or WAL slot in the store. */
    private Optional<String> firstKey() {
        return first(ObjectKeys.DATA_PREFIX).or(() -> first(ObjectKeys.WAL_PREFIX));
    }

    private Optional<String> first(String prefix) {
        return listed(prefix, 1).stream().map(ObjectStat::key).findFirst();
    }

    private List<ObjectStat> listed(String prefix, int limit) {
        return listed(prefix, limit, object -> true);
    }

    private List<ObjectStat> listed(String prefix, int limit, Predicate<ObjectStat> isWanted) {
        ObjectStore store = opened.store();
        List<ObjectStat> found = new ArrayList<>();
        ScanPosition position = ScanPosition.after("");
        while (position != null && found.size() < limit) {
            ScanPage page = Waiting.on("the listing of " + store.describe(), TIMEOUT, store.scan(prefix, position));
            page.objects().stream().filter(isWanted).forEach(found::add);
            position = page.next();
        }
        return found.subList(0, Math.min(found.size(), limit));
    }

    /**
     * Finds an object that this cluster, which knows no live objects, cannot have written. A cluster that no broker ever joined has written
     * nothing; any other may have left uploads that were never committed or whose commit is in flight.
     */
    private Optional<String> stranger(MetadataNode metadata) {
        if (metadata.image().cluster().brokers().isEmpty()) {
            return firstKey();
        }
        long youngMs = runtime.clock().wallMs() - config.kafka().getLong(FreshetKeys.STORAGE_ORPHAN_GRACE_MS);
        List<ObjectStat> old = listed(ObjectKeys.DATA_PREFIX, LISTED).stream()
                .filter(object -> object.modifiedAtMs() < youngMs && ObjectKeys.objectId(object.key()) >= 0)
                .toList();
        if (old.isEmpty()) {
            return Optional.empty();
        }
        List<ObjectState> states = Waiting.on(
                "the request for the object states to the metadata quorum",
                TIMEOUT,
                metadata.controller()
                        .readObjectStates(old.stream()
                                .map(object -> ObjectKeys.objectId(object.key()))
                                .toList()));
        boolean isKnown = states.stream().anyMatch(state -> state != ObjectState.UNKNOWN);
        return isKnown ? Optional.empty() : Optional.of(old.get(0).key());
    }

    /**
     * An object of an earlier cluster with the same ID: the store has content, although no broker has registered yet. Metadata that was
     * rebuilt from the store is exempt, and so are the objects that the store held when an operator claimed it.
     */
    private Optional<String> ofPredecessor(MetadataNode metadata, Claimant cluster) {
        boolean isClaimed =
                owner.stored().filter(stored -> stored.mark().wordMs() > 0).isPresent();
        if (cluster.rememberedOwner().isPresent() || hasHistory(metadata)) {
            return Optional.empty();
        }
        Optional<String> key = isClaimed ? firstKeyAfterClaim() : firstKey();
        if (key.isPresent()) {
            // Its writer may have registered just now.
            Waiting.on(
                    "the catch-up with the metadata quorum",
                    TIMEOUT,
                    metadata.controller().barrier());
        }
        return key.filter(found -> !hasHistory(metadata));
    }

    private Optional<String> firstKeyAfterClaim() {
        long claimedAtMs = Waiting.on(
                        "the lookup of " + StoreOwner.KEY,
                        TIMEOUT,
                        opened.store().stat(StoreOwner.KEY))
                .map(ObjectStat::modifiedAtMs)
                .orElse(0L);
        return Stream.of(ObjectKeys.WAL_PREFIX, ObjectKeys.DATA_PREFIX)
                .flatMap(prefix -> listed(prefix, 1, object -> object.modifiedAtMs() > claimedAtMs).stream())
                .map(ObjectStat::key)
                .findFirst();
    }

    private static boolean hasHistory(MetadataNode metadata) {
        return !metadata.image().cluster().brokers().isEmpty()
                || !metadata.image().topics().topicsById().isEmpty()
                || !metadata.manifests().members().isEmpty()
                || !metadata.manifests().wals().isEmpty();
    }

    private record Found(List<LiveObject> objects, List<Long> missing) {}
}
