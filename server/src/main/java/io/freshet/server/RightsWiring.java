// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.Rights;
import io.freshet.broker.authorization.AclRights;
import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.MetadataNode;
import io.freshet.server.lifecycle.Runtime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Makes the authorizer, if there is to be one, and has it follow the metadata log. */
final class RightsWiring {
    private final Optional<AclRights> acls;
    private volatile CompletableFuture<?> loaded = CompletableFuture.completedFuture(null);

    RightsWiring(ServerConfig config, Runtime runtime) {
        this.acls = config.authorizer()
                .map(settings ->
                        new AclRights(settings.toKafka(config.nodeId()), runtime.security()::isSelf, runtime.clock()));
    }

    Rights rights() {
        return acls.isPresent() ? acls.get() : Rights.ALL;
    }

    /** Call it once, before anybody is served. */
    void follow(MetadataNode node) {
        acls.ifPresent(authorizer -> {
            CompletableFuture<Void> told = new CompletableFuture<>();
            node.addListener((delta, image) -> {
                authorizer.onChange(delta, image);
                told.complete(null);
            });
            loaded = node.ready().thenCompose(ready -> told).thenRun(authorizer::loaded);
        });
    }

    /** Completes when every ACL holds here that was committed when the node started. */
    CompletableFuture<?> loaded() {
        return loaded;
    }
}
