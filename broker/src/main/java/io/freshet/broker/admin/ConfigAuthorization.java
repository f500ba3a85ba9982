// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/** Who may see and change whose configuration: what belongs to no topic and no group belongs to the cluster. */
record ConfigAuthorization(Permissions permissions) {
    /** Throws Kafka's exception for a caller that may not do {@code operation} on the configuration of {@code resource}. */
    void require(KafkaRequest caller, AclOperation operation, ConfigResource resource) {
        String name = resource.name();
        switch (resource.type()) {
            case TOPIC -> {
                if (!permissions.allows(caller, operation, ResourceType.TOPIC, name)) {
                    throw new TopicAuthorizationException(Set.of(name));
                }
            }
            case GROUP -> {
                if (!permissions.allows(caller, operation, ResourceType.GROUP, name)) {
                    throw GroupAuthorizationException.forGroupId(name);
                }
            }
            case BROKER, BROKER_LOGGER, CLIENT_METRICS -> {
                if (!permissions.allowsCluster(caller, operation)) {
                    throw new ClusterAuthorizationException(
                            caller.principal() + " is not authorized to " + operation + " the cluster");
                }
            }
            case UNKNOWN -> throw new InvalidRequestException("Unsupported resource type: " + resource.type());
        }
    }
}
