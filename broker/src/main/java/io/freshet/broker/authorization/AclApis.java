// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Audit;
import io.freshet.broker.api.Replies;
import io.freshet.broker.api.Rights;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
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
import org.apache.kafka.metadata.authorizer.StandardAcl;

/** Lists and changes ACLs. A change is answered when it is committed and holds on this broker; others have it a moment later. */
public final class AclApis {
    private final MetadataNode metadata;
    private final Rights rights;

    public AclApis(MetadataNode metadata, Rights rights) {
        this.metadata = metadata;
        this.rights = rights;
    }

    public void register(ApiRouter router) {
        router.register(ApiKeys.DESCRIBE_ACLS, withAuthorizer(this::describe));
        router.register(ApiKeys.CREATE_ACLS, withAuthorizer(this::create));
        router.register(ApiKeys.DELETE_ACLS, withAuthorizer(this::delete));
    }

    /** ACLs that nobody looks at must not seem to hold. */
    private RequestHandler withAuthorizer(RequestHandler handler) {
        return rights != Rights.ALL
                ? handler
                : request -> {
                    throw new SecurityDisabledException(
                            "No Authorizer is configured on the broker; set authorizer.class.name on every node");
                };
    }

    private void describe(KafkaRequest request) {
        AclBindingFilter filter = ((DescribeAclsRequest) request.body()).filter();
        List<AclBinding> found = metadata.image().acls().acls().values().stream()
                .map(StandardAcl::toBinding)
                .filter(filter::matches)
                .toList();
        request.respond(new DescribeAclsResponse(
                new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(found)),
                request.header().apiVersion()));
    }

    private void create(KafkaRequest request) {
        CreateAclsRequest body = (CreateAclsRequest) request.body();
        Replies.whenDone(request, metadata.controller().createAcls(body.data()), created -> {
            for (int i = 0; i < created.results().size(); i++) {
                if (created.results().get(i).errorCode() == Errors.NONE.code()) {
                    Audit.changed(
                            request,
                            "added the ACL "
                                    + CreateAclsRequest.aclBinding(
                                            body.aclCreations().get(i)));
                }
            }
            return new CreateAclsResponse(created);
        });
    }

    private void delete(KafkaRequest request) {
        DeleteAclsRequest body = (DeleteAclsRequest) request.body();
        Replies.whenDone(request, metadata.controller().deleteAcls(body.data()), deleted -> {
            deleted.filterResults().stream()
                    .flatMap(filter -> filter.matchingAcls().stream())
                    .map(DeleteAclsResponse::aclBinding)
                    .distinct()
                    .forEach(acl -> Audit.changed(request, "deleted the ACL " + acl));
            return new DeleteAclsResponse(deleted, request.header().apiVersion());
        });
    }
}
