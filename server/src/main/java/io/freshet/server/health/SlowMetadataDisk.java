// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/** Warns about a controller whose metadata log syncs slowly. Clients are not affected while the other voters form a majority. */
public record SlowMetadataDisk(Path directory, LongSupplier slowSyncMs) implements HealthChecks.Check {
    @Override
    public List<Problem> problems() {
        long syncMs = slowSyncMs.getAsLong();
        return syncMs == 0
                ? List.of()
                : List.of(
                        Problem.warning(
                                "metadata_disk",
                                "a sync of the metadata log in " + directory + " takes " + syncMs + " ms",
                                "Repair or replace that disk, and keep the other voters running until then. See docs/operations/troubleshooting.md#slow-metadata-disk"));
    }
}
