// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.freshet.protocol.KafkaRequest;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** The building blocks of authorization checks. Each throws the exception with the corresponding Kafka error code. */
final class RequiredPermissions {
    private RequiredPermissions() {}

    static AuthorizationCheck cluster(AclOperation operation) {
        return (request, permissions) -> requireCluster(request, permissions, operation);
    }

    /** One of two is enough. Not having {@code first} is nothing to speak of. */
    static AuthorizationCheck cluster(AclOperation first, AclOperation orElse) {
        return (request, permissions) -> {
            if (!permissions.shows(request, first, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
                requireCluster(request, permissions, orElse);
            }
        };
    }

    static void requireCluster(KafkaRequest request, Permissions permissions, AclOperation operation) {
        if (!permissions.allowsCluster(request, operation)) {
            throw new ClusterAuthorizationException(lacking(request, operation, "the cluster"));
        }
    }

    static void requireGroup(KafkaRequest request, Permissions permissions, AclOperation operation, String group) {
        if (!permissions.allows(request, operation, GROUP, group)) {
            throw new GroupAuthorizationException(lacking(request, operation, "group " + group), group);
        }
    }

    /** A group's id where the protocol allows none. */
    static String named(@Nullable String group) {
        if (group == null) {
            throw new InvalidRequestException("The request does not specify a group id");
        }
        return group;
    }

    static void requireTransaction(KafkaRequest request, Permissions permissions, AclOperation operation, String id) {
        if (!permissions.allows(request, operation, TRANSACTIONAL_ID, id)) {
            throw new TransactionalIdAuthorizationException(lacking(request, operation, "transactional id " + id));
        }
    }

    /** For those who see no message, the code alone speaks: it is that of the exception's type, see {@link ApiException}. */
    private static String lacking(KafkaRequest request, AclOperation operation, String resource) {
        return request.principal() + " is not authorized to " + operation + " " + resource
                + "; use kafka-acls.sh to grant permissions";
    }
}
