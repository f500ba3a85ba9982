// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;

/** Makes ACLs that an operator has added the operator's own, also if a cluster link had copied them or withheld them before. */
record AclTakeover(MetadataNode metadata, List<AclBinding> acls) {
    private static final int ATTEMPTS = 20;

    CompletableFuture<Boolean> run() {
        return acls.isEmpty() || metadata.links().size() == 0 ? CompletableFuture.completedFuture(true) : attempt(1);
    }

    private CompletableFuture<Boolean> attempt(int number) {
        if (number > ATTEMPTS) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "A cluster link is changing the same ACLs concurrently; add them again");
        }
        return metadata.controller()
                .barrier()
                .thenCompose(_ -> {
                    List<EntryChange> changes = AclScopes.forget(metadata.links(), acls);
                    return changes.isEmpty()
                            ? CompletableFuture.completedFuture(true)
                            : metadata.controller().swapLinkEntries(changes);
                })
                .thenCompose(isDone -> isDone ? CompletableFuture.completedFuture(true) : attempt(number + 1));
    }
}
