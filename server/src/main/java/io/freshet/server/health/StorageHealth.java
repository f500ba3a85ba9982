// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.WalSettings;
import io.freshet.broker.health.Problem;
import io.freshet.common.FreshetException;
import io.freshet.storage.StreamStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports an object store that is not in use yet, uploads that lag, and WALs that have failed. Thread-safe.
 *
 * @param storeObstacle why the broker may not use the store
 */
public record StorageHealth(
        StreamStorage streams, LeaseHealth lease, WalSettings wal, Supplier<Optional<FreshetException>> storeObstacle) {
    /** A broker on the replicated WAL serves clients without the store, so an outage must not take all brokers out of service. */
    public static Problem ofStore(WalSettings wal, String cause, String what) {
        String advice = "Check the object store, and this broker's access to it";
        return wal.isReplicatedByDefault() ? Problem.error(cause, what, advice) : Problem.unready(cause, what, advice);
    }

    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (storeObstacle.get().isPresent()) {
            problems.add(
                    ofStore(
                            wal,
                            "store_unchecked",
                            "the object store has been slow or unreachable since the start, so records that are only there cannot be read"));
        }
        // Uploads also wait for the quorum, so without a lease they prove nothing about the store.
        if (lease.problems().isEmpty() && streams.isOverloaded() && !lease.isServingWithoutQuorum()) {
            problems.add(
                    ofStore(wal, "uploads", "uploads lag behind appends: the object store is slow or unreachable"));
        }
        streams.failedLanes()
                .forEach((lane, why) -> problems.add(Problem.unready(
                        "wal/" + lane,
                        "WAL lane " + lane + " has failed; writes to it are rejected until it recovers: "
                                + why.getMessage(),
                        "Check the broker's log and see docs/operations/troubleshooting.md#what-each-failure-does")));
        return problems;
    }
}
