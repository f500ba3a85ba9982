// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import scala.Option;

/** What tests ask of a node's authorizer: which ACLs it has, and to change them. Changes go to the controller's listener. */
final class AuthorizerView {
    private AuthorizerView() {}

    static Option<Plugin<Authorizer>> of(int id, RemoteCluster cluster) {
        Authorizer view = Views.of(Authorizer.class, (method, call) -> switch (method) {
            case "acls" -> matching(cluster.image(id), call.getArgument(0));
            case "createAcls" -> create(cluster, call.getArgument(1));
            case "deleteAcls" -> delete(cluster, call.getArgument(1));
            default -> null;
        });
        return Option.apply(Plugin.wrapInstance(view, null, "authorizer.class.name"));
    }

    private static List<AclBinding> matching(MetadataImage image, AclBindingFilter filter) {
        return image.acls().acls().values().stream()
                .map(StandardAcl::toBinding)
                .filter(filter::matches)
                .toList();
    }

    private static List<CompletionStage<AclCreateResult>> create(RemoteCluster cluster, List<AclBinding> acls) {
        try (Admin admin = admin(cluster)) {
            return admin.createAcls(acls).values().values().stream()
                    .map(created -> created.toCompletionStage().thenApply(done -> AclCreateResult.SUCCESS))
                    .map(AuthorizerView::awaited)
                    .toList();
        }
    }

    private static List<CompletionStage<AclDeleteResult>> delete(
            RemoteCluster cluster, List<AclBindingFilter> filters) {
        try (Admin admin = admin(cluster)) {
            return filters.stream()
                    .map(filter -> admin.deleteAcls(List.of(filter))
                            .all()
                            .toCompletionStage()
                            .thenApply(AuthorizerView::deleted))
                    .map(AuthorizerView::awaited)
                    .toList();
        }
    }

    private static AclDeleteResult deleted(Collection<AclBinding> acls) {
        return new AclDeleteResult(
                acls.stream().map(AclBindingDeleteResult::new).toList());
    }

    /** A client that is closed right after a call may drop that call. */
    private static <T> CompletionStage<T> awaited(CompletionStage<T> result) {
        result.handle((value, error) -> value).toCompletableFuture().join();
        return result;
    }

    private static Admin admin(RemoteCluster cluster) {
        return Admin.create(Map.of("bootstrap.controllers", cluster.controllerAddress()));
    }
}
