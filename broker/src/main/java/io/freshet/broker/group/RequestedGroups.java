// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.Permissions;
import io.freshet.protocol.KafkaRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** The groups that a request names, by whether the caller may do with them what it asks for. */
record RequestedGroups(List<String> allowed, List<String> rejected) {
    static RequestedGroups of(
            KafkaRequest request, Permissions permissions, AclOperation operation, List<String> groups) {
        Map<Boolean, List<String>> parts = groups.stream()
                .collect(Collectors.partitioningBy(
                        group -> permissions.allows(request, operation, ResourceType.GROUP, group)));
        return new RequestedGroups(parts.getOrDefault(true, List.of()), parts.getOrDefault(false, List.of()));
    }
}
