// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.RegistryRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.RegistryRows;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Applies commits from the schema registry's log in the bucket, each once and in order. Metadata thread. */
final class RegistryCommands {
    private RegistryCommands() {}

    /** Returns the resulting revision. */
    static Decision<Long> apply(Speculation state, List<RegistryCommit> commits) {
        FreshetVersion.require(state.image(), FreshetVersion.REGISTRY, "The schema registry");
        RegistryRows rows = state.manifests().registry();
        long applied = rows.revision();
        long revision = applied;
        int checksum = rows.checksum(applied);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (RegistryCommit commit : commits) {
            if (commit.revision() <= applied) {
                if (commit.checksum() != rows.checksum(commit.revision())) {
                    throw RegistryObjects.corrupt(
                            commit.revision(), "differs from the commit that the cluster applied");
                }
            } else if (commit.revision() == revision + 1) {
                if (commit.parentChecksum() != checksum) {
                    throw RegistryObjects.corrupt(commit.revision(), "does not continue revision " + revision);
                }
                RegistryCommit.validate(commit.changes());
                records.add(new RegistryRecord(commit).versioned());
                revision++;
                checksum = commit.checksum();
            } else {
                break;
            }
        }
        return Decision.of(records, revision);
    }
}
