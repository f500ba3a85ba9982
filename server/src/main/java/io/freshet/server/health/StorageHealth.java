// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.Problem;
import io.freshet.storage.StreamStorage;
import java.util.ArrayList;
import java.util.List;

/** Reports uploads that lag and WALs that have failed. Thread-safe. */
public record StorageHealth(StreamStorage streams, LeaseHealth lease) {
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        // Uploads also wait for the quorum, so without a lease they prove nothing about the store.
        if (lease.problems().isEmpty() && streams.isOverloaded() && !lease.isServingWithoutQuorum()) {
            problems.add(Problem.unready(
                    "uploads",
                    "uploads lag behind appends: the object store is slow or unreachable",
                    "Check the object store, and this broker's access to it"));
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
