// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authorization.AclPermissions;
import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.MetadataNode;
import io.freshet.server.lifecycle.NodeRuntime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Makes the authorizer, if there is to be one, and has it follow the metadata log. */
final class AuthorizerWiring {
    private final Optional<AclPermissions> acls;
    private volatile CompletableFuture<?> loaded = CompletableFuture.completedFuture(null);

    AuthorizerWiring(ServerConfig config, NodeRuntime runtime) {
        this.acls = config.authorizer()
                .map(settings -> new AclPermissions(
                        settings.toKafka(config.nodeId()), runtime.security()::isSelf, runtime.clock()));
    }

    Permissions permissions() {
        return acls.isPresent() ? acls.get() : Permissions.ALL;
    }

    /** Call it once, before anybody is served. */
    void follow(MetadataNode node) {
        acls.ifPresent(authorizer -> {
            CompletableFuture<Void> reported = new CompletableFuture<>();
            node.addListener((delta, image) -> {
                authorizer.onChange(delta, image);
                reported.complete(null);
            });
            loaded = node.ready().thenCompose(ready -> reported).thenRun(authorizer::loaded);
        });
    }

    /** Completes when every ACL holds here that was committed when the node started. */
    CompletableFuture<?> loaded() {
        return loaded;
    }
}
