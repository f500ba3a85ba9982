// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from a store's owner whether release 0.5.0 or earlier created the cluster, which may then bypass a failing proxy. Blocks. */
public final class ClusterOrigin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterOrigin.class);

    private ClusterOrigin() {}

    /**
     * Called before the process opens a store. Sends no request if no proxy is configured.
     *
     * @throws FreshetException after a transient error of the store, in which case the next call reads it again
     */
    public static void selectRoutes(String storageUri) {
        try {
            ProxyFallback.decide(() -> isEarlierRelease(storageUri));
        } catch (FreshetException e) {
            if (e.kind().isRetriable() || e.kind() == ErrorKind.INDETERMINATE) {
                throw e;
            }
            LOG.warn("Using only the configured routes, because the store's owner is unknown: {}", e.getMessage());
        }
    }

    private static boolean isEarlierRelease(String uri) {
        try (Threads.SchedulerThread scheduler = Threads.scheduler("freshet-cluster-origin");
                ObjectStore store = ObjectStores.open(
                        uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure())) {
            return OwnerObject.ownerOf(store)
                    .filter(owner -> owner.mark().isOfEarlierRelease())
                    .isPresent();
        }
    }
}
