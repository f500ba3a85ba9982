// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.server.admission.StoreStart;
import io.freshet.server.health.FencingHealth;
import io.freshet.server.health.LeaseHealth;
import io.freshet.server.health.StorageHealth;
import io.freshet.server.lifecycle.EndOfService;
import io.freshet.storage.StreamStorage;
import java.util.List;

/** Adds the health checks of a broker that has started. */
record HealthWiring(ServerConfig config, HealthChecks health, EndOfService endOfService) {
    void addChecks(
            HealthChecks.Check node,
            LeaseHealth lease,
            StreamStorage streams,
            WalWiring wal,
            StoreStart storeStart,
            FencingHealth fencing) {
        health.addOverriding(endOfService::problems);
        health.add(() -> lease.isServingWithoutQuorum() ? List.of() : node.problems());
        health.add(lease::problems);
        health.add(new StorageHealth(streams, lease, config.wal(), storeStart::obstacle)::problems);
        health.add(wal::problems);
        health.add(fencing::problems);
        config.wal()
                .uris()
                .sharedZoneWarning()
                .ifPresent(what -> health.add(
                        () -> List.of(Problem.warning("zones", what, "See docs/get-started/choosing-a-wal.md"))));
    }
}
