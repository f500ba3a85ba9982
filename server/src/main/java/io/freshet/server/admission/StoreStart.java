// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalSettings;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.StorageWiring;
import io.freshet.server.lifecycle.NodeRuntime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Opens a broker's object store and runs its startup checks. The startup thread calls {@link #prepare} and then {@link #admit}. Any thread
 * may call the other methods after that.
 */
public interface StoreStart {
    /**
     * @param mayFormat whether an empty metadata directory may become that of a new cluster
     * @param isRejoining whether this process has already served as the broker
     */
    record Parts(
            ServerConfig config,
            NodeRuntime runtime,
            StorageWiring wiring,
            MetadataBootstrap home,
            boolean mayFormat,
            boolean isRejoining,
            OpenedParts opened) {}

    /** Begins the checks in the background. Only a broker that has used this store with the replicated WAL can start before they end. */
    static StoreStart begin(Parts parts) {
        return VerifiedStoreFile.of(parts.config).matches() && parts.home.isOneOfSeveral()
                ? new DeferredStoreStart(parts)
                : new BlockingStoreStart(parts);
    }

    /** As {@link MetadataBootstrap#prepare}. */
    Optional<MirrorSettings> prepare();

    /**
     * Returns the identity of the cluster's store.
     *
     * @param wal includes the cluster's default
     * @throws FreshetException if the store has failed a check
     */
    StoreMark admit(MetadataNode metadata, WalSettings wal);

    /** Its requests fail without being sent while there is an {@link #obstacle}. */
    ObjectStore store();

    /** Why the store may not be used: its checks have not ended, or have failed. */
    Optional<FreshetException> obstacle();

    /** Completes if the store fails a check that the startup thread does not wait for. */
    CompletableFuture<FreshetException> rejection();

    /** Why conditional writes are suspended, if they are. */
    Optional<String> fencingProblem();
}
