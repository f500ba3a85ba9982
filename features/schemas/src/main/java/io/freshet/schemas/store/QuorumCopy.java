// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The copy of the log's result in the metadata quorum. Thread-safe. */
record QuorumCopy(MetadataNode metadata) {
    /** The last commit that this node has applied. */
    record Head(long revision, int checksum) {}

    Head head() {
        try (RegistryView view = metadata.registry()) {
            return new Head(view.revision(), view.checksum());
        }
    }

    /** Completes when this node has applied the commits, which are consecutive and already in the bucket. */
    CompletableFuture<Void> apply(List<RegistryCommit> commits) {
        long last = commits.get(commits.size() - 1).revision();
        return metadata.controller().applyRegistryCommits(commits).thenAccept(revision -> {
            if (revision < last) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The controller has revision " + revision + " of the schema registry and cannot apply revision "
                                + last + " yet; retry");
            }
        });
    }
}
