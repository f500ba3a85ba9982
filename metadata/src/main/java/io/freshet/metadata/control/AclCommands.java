// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.controller.AclRules;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAclWithId;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/** Making and deleting ACLs, by Kafka's rules and in Kafka's records. Metadata thread. */
final class AclCommands {
    /** The response to a deletion lists an ACL once for each filter that matches it. */
    private static final int MAX_MATCHES = 100_000;

    private final CommandInputs inputs;

    AclCommands(CommandInputs inputs) {
        this.inputs = inputs;
    }

    /** Each ACL is created or rejected independently. Creating an existing ACL succeeds. */
    Decision<CreateAclsResponseData> create(Speculation state, CreateAclsRequestData request) {
        MetadataVersion version = state.image().features().metadataVersionOrThrow();
        Set<StandardAcl> present = new HashSet<>(state.image().acls().acls().values());
        List<ApiMessageAndVersion> records = new ArrayList<>();
        CreateAclsResponseData response = new CreateAclsResponseData();
        for (AclCreation creation : request.creations()) {
            AclCreationResult result = new AclCreationResult();
            try {
                AclBinding binding = CreateAclsRequest.aclBinding(creation);
                AclRules.check(binding, version);
                requireKnownCluster(binding.pattern());
                StandardAcl acl = StandardAcl.fromAclBinding(binding);
                if (present.add(acl)) {
                    records.add(new ApiMessageAndVersion(new StandardAclWithId(newId(), acl).toRecord(), (short) 0));
                }
            } catch (ApiException | IllegalArgumentException e) {
                ApiError error = ApiError.fromThrowable(e);
                result.setErrorCode(error.error().code()).setErrorMessage(error.message());
            }
            response.results().add(result);
        }
        requireFew(records.size());
        return Decision.of(records, response);
    }

    private static void requireKnownCluster(ResourcePattern resource) {
        if (resource.resourceType() == ResourceType.CLUSTER && !resource.name().equals(Resource.CLUSTER_NAME)) {
            throw new InvalidRequestException(
                    "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME);
        }
    }

    private Uuid newId() {
        UUID random = inputs.randomness().nextUuid();
        return new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
    }

    /** Deletes the ACLs that match any filter. The response lists the matches of each filter. */
    static Decision<DeleteAclsResponseData> delete(Speculation state, DeleteAclsRequestData request) {
        Map<Uuid, AclBinding> present = new LinkedHashMap<>();
        state.image().acls().acls().forEach((id, acl) -> present.put(id, acl.toBinding()));
        long matches = 0;
        Set<Uuid> deleted = new HashSet<>();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        for (AclBindingFilter filter : filters(request)) {
            DeleteAclsFilterResult result = new DeleteAclsFilterResult();
            try {
                AclRules.check(filter);
                present.forEach((id, binding) -> {
                    if (filter.matches(binding)) {
                        result.matchingAcls().add(DeleteAclsResponse.matchingAcl(binding, ApiError.NONE));
                        if (deleted.add(id)) {
                            records.add(new ApiMessageAndVersion(
                                    new RemoveAccessControlEntryRecord().setId(id), (short) 0));
                        }
                    }
                });
            } catch (ApiException e) {
                ApiError error = ApiError.fromThrowable(e);
                result.setErrorCode(error.error().code()).setErrorMessage(error.message());
            }
            response.filterResults().add(result);
            requireFew(records.size());
            matches += result.matchingAcls().size();
            if (matches > MAX_MATCHES) {
                throw new InvalidRequestException("The filters match more than " + MAX_MATCHES
                        + " ACLs in total; remove overlapping filters, or split the request");
            }
        }
        return Decision.of(records, response);
    }

    private static List<AclBindingFilter> filters(DeleteAclsRequestData request) {
        return new DeleteAclsRequest.Builder(request).build().filters();
    }

    /** They are written as one batch, whose size has a limit. */
    private static void requireFew(int count) {
        if (count > AclRules.MAX_AT_ONCE) {
            throw new InvalidRequestException("The request would change " + count + " ACLs, but the maximum is "
                    + AclRules.MAX_AT_ONCE + "; split it into smaller requests");
        }
    }
}
