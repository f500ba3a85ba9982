// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.Permissions;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Lists and changes ACLs. A change returns once it is committed and applied on this broker; other brokers apply it shortly afterward. */
public final class AclApis {
    private final MetadataNode metadata;
    private final Permissions permissions;

    public AclApis(MetadataNode metadata, Permissions permissions) {
        this.metadata = metadata;
        this.permissions = permissions;
    }

    public void register(ApiRouter router) {
        router.register(ApiKeys.DESCRIBE_ACLS, withAuthorizer(this::describe));
        router.register(ApiKeys.CREATE_ACLS, withAuthorizer(this::create));
        router.register(ApiKeys.DELETE_ACLS, withAuthorizer(this::delete));
    }

    /** Without an authorizer, ACLs must not appear to be enforced. */
    @SuppressWarnings("ReferenceEquality")
    private RequestHandler withAuthorizer(RequestHandler handler) {
        return permissions != Permissions.ALL
                ? handler
                : request -> {
                    throw new SecurityDisabledException(
                            "No Authorizer is configured on the broker; set authorizer.class.name on every node");
                };
    }

    private void describe(KafkaRequest request) {
        AclBindingFilter filter = ((DescribeAclsRequest) request.body()).filter();
        AclScopes scopes = new AclScopes(permissions.isPlugin() ? CatalogEntries.NONE : metadata.links());
        List<AclBinding> found = permissions.acls(metadata.image(), filter).stream()
                .filter(acl -> scopes.lists(filter.patternFilter(), acl))
                .toList();
        request.respond(new DescribeAclsResponse(
                new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(found)),
                request.header().apiVersion()));
    }

    private void create(KafkaRequest request) {
        CreateAclsRequest body = (CreateAclsRequest) request.body();
        var result = permissions instanceof PluginPermissions plugin
                ? plugin.createAcls(request)
                : metadata.controller().createAcls(body.data());
        boolean isFromLink = AclScopes.LINK_CLIENT_ID.equals(request.header().clientId());
        var done = result.thenCompose(created -> {
            List<AclBinding> added = IntStream.range(0, created.results().size())
                    .filter(i -> created.results().get(i).errorCode() == Errors.NONE.code())
                    .mapToObj(i ->
                            CreateAclsRequest.aclBinding(body.aclCreations().get(i)))
                    .toList();
            added.forEach(acl -> AuditLog.changed(request, "added the ACL " + acl));
            return new AclTakeover(metadata, isFromLink ? List.of() : added)
                    .run()
                    .thenApply(_ -> created);
        });
        AsyncResponses.whenDone(request, done, CreateAclsResponse::new);
    }

    private void delete(KafkaRequest request) {
        DeleteAclsRequest body = (DeleteAclsRequest) request.body();
        var result = permissions instanceof PluginPermissions plugin
                ? plugin.deleteAcls(request)
                : metadata.controller().deleteAcls(body.data());
        AsyncResponses.whenDone(request, result, deleted -> {
            deleted.filterResults().stream()
                    .flatMap(filter -> filter.matchingAcls().stream())
                    .filter(acl -> acl.errorCode() == Errors.NONE.code())
                    .map(DeleteAclsResponse::aclBinding)
                    .distinct()
                    .forEach(acl -> AuditLog.changed(request, "deleted the ACL " + acl));
            return new DeleteAclsResponse(deleted, request.header().apiVersion());
        });
    }
}
