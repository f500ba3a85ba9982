// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.WalSettings;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.server.StorageWiring.OpenedStore;
import io.freshet.server.StoreWait;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A start that continues without a slow or unavailable store. The checks run on a separate thread for as long as they take, and nothing
 * is written to the store until they have passed.
 */
final class DeferredStoreStart implements StoreStart {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredStoreStart.class);

    /** How long the broker waits for the checks after it has loaded the metadata. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** The same for a broker that has changed to another WAL since its last start. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Parts parts;
    private final ObjectStore gate;
    private final ExecutorService thread = Threads.pool("freshet-start-store", 1, 1);
    private final CompletableFuture<MetadataNode> loaded = new CompletableFuture<>();
    private final CompletableFuture<OpenedStore> opening = new CompletableFuture<>();
    private final CompletableFuture<StoreMark> passed = new CompletableFuture<>();
    private final CompletableFuture<FreshetException> rejection = new CompletableFuture<>();

    /** The identity with which the broker has started before the checks ended. Changed under this object's lock. */
    private volatile @Nullable StoreMark assumed;

    private volatile @Nullable OpenedStore verified;
    private volatile @Nullable Identified identified;
    private volatile boolean hasMetOutage;

    private record Identified(ObjectStore store, StoreMark mark) {}

    DeferredStoreStart(Parts parts) {
        this.parts = parts;
        this.gate = new GatedStore(
                ObjectStores.address(parts.config().storageUri()).name(), this::verifiedStore, this::identifiedStore);
        parts.wiring().retryIndefinitely(this::isOutage);
        parts.opened().add("object store", () -> {
            stop();
            opening.thenAccept(OpenedStore::close);
        });
        thread.execute(this::check);
    }

    /** Whether a broker can start without the store. WAL stores are bound to the store's identity, so they need it. */
    static boolean suits(WalSettings wal) {
        return wal.isReplicatedByDefault() && wal.uris().all().isEmpty();
    }

    /** A missing bucket or permission is a mistake in this node's configuration, unless something shows that the store has failed. */
    private boolean isOutage(FreshetException error) {
        if (StoreWait.isTransient(error)) {
            hasMetOutage = true;
            return true;
        }
        if (error.kind() != ErrorKind.MISSING && error.kind() != ErrorKind.DENIED) {
            return false;
        }
        hasMetOutage = hasMetOutage || parts.isRejoining() || isStaging(Waiting.indefinitely("the metadata", loaded));
        return hasMetOutage;
    }

    private static boolean isStaging(MetadataNode metadata) {
        return metadata.catalog().isAnyStaged();
    }

    private void check() {
        try {
            OpenedStore found =
                    parts.wiring().openStore(false, (store, mark) -> identified = new Identified(store, mark));
            opening.complete(found);
            StoreAdmission admission = new StoreAdmission(parts.config(), parts.runtime(), parts.wiring(), found);
            admission.requireOwn(false);
            pass(found, admission.admit(Waiting.indefinitely("the metadata", loaded)));
        } catch (RuntimeException | Error e) {
            if (!thread.isShutdown()) {
                rejection.complete(FreshetException.of(e));
                passed.completeExceptionally(e);
            }
        }
    }

    private synchronized void pass(OpenedStore found, StoreMark mark) {
        if (assumed != null && !assumed.equals(mark)) {
            VerifiedStoreFile.of(parts.config()).set(false);
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The object store " + gate.describe() + " was claimed again, but this broker has registered with"
                            + " its former identity because the store responded late. Restart the broker");
        }
        verified = found;
        passed.complete(mark);
        if (assumed != null) {
            LOG.info("The object store {} has passed the startup checks, and is now in use", gate.describe());
        }
    }

    @Override
    public Optional<MirrorSettings> prepare() {
        return parts.config().quorum().isController() ? Optional.of(parts.home().standBy(gate)) : Optional.empty();
    }

    @Override
    public StoreMark admit(MetadataNode metadata, WalSettings wal) {
        parts.opened().add("checks of the object store", this::stop); // they read the metadata
        loaded.complete(metadata);
        VerifiedStoreFile.of(parts.config()).set(suits(wal));
        Optional<StoreMark> known = MemberState.store(metadata.manifests().members());
        if (suits(wal) && known.isPresent()) {
            if (!isStaging(metadata)) {
                Waiting.forAMoment(GRACE, passed);
            }
            if (assume(known.get())) {
                ProxyFallback.decide(known.get()::isOfEarlierRelease);
                LOG.warn(
                        "Starting without the object store {}, which is slow or unavailable. It is not used until it has"
                                + " passed the startup checks",
                        gate.describe());
                return known.get();
            }
        }
        return Waiting.on("the startup check of the object store " + gate.describe(), TIMEOUT, passed);
    }

    private synchronized boolean assume(StoreMark known) {
        if (passed.isDone()) {
            return false;
        }
        assumed = known;
        return true;
    }

    @Override
    public ObjectStore store() {
        return gate;
    }

    private ObjectStore verifiedStore() {
        obstacle().ifPresent(error -> {
            throw error;
        });
        return Objects.requireNonNull(verified).store();
    }

    /** The store while its checks run, if it has the identity that the quorum has recorded. */
    private Optional<ObjectStore> identifiedStore() {
        Identified found = identified;
        return verified == null && found != null && found.mark.equals(assumed) && !rejection.isDone()
                ? Optional.of(found.store)
                : Optional.empty();
    }

    @Override
    public Optional<FreshetException> obstacle() {
        if (verified != null) {
            return Optional.empty();
        }
        FreshetException failed = rejection.getNow(null);
        // A step of the start that waits for the store must end, and must not mistake the error for a damaged object.
        return Optional.of(
                failed != null
                        ? new FreshetException(ErrorKind.INVALID, String.valueOf(failed.getMessage()), failed)
                        : new FreshetException(
                                ErrorKind.UNAVAILABLE,
                                "The object store " + gate.describe()
                                        + " has been slow or unavailable since this broker"
                                        + " started, and is not used until it has passed the startup checks"));
    }

    @Override
    public CompletableFuture<FreshetException> rejection() {
        return rejection.copy();
    }

    @Override
    public Optional<String> fencingProblem() {
        return Optional.ofNullable(verified).flatMap(found -> found.store().problem());
    }

    private void stop() {
        parts.wiring().stopRetrying();
        thread.shutdownNow();
        Threads.stop(thread, STOP_TIMEOUT);
    }
}
