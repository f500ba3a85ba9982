// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.cutover;

import io.freshet.broker.link.context.LinkContext;
import io.freshet.broker.link.state.Link;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** The findings of the gate {@code access}. It blocks. */
record AccessChecks(LinkContext context, Link link, SourceReader source) {
    List<String> findings(List<String> topics) {
        return access(source.acls(), topics, this::hasPassword);
    }

    /** Only SCRAM credentials are stored in the cluster, so other users cannot be verified. */
    static List<String> access(Collection<AclBinding> acls, List<String> topics, Predicate<String> hasPassword) {
        List<ResourcePatternFilter> filters = topics.stream()
                .map(topic -> new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH))
                .toList();
        return acls.stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW)
                .filter(acl -> filters.stream().anyMatch(filter -> filter.matches(acl.pattern())))
                .map(acl -> acl.entry().principal())
                .distinct()
                .filter(principal -> !principal.equals("User:*") && !principal.equals("User:ANONYMOUS"))
                .filter(principal ->
                        !(principal.startsWith("User:") && hasPassword.test(principal.substring("User:".length()))))
                .sorted()
                .map(principal -> principal + " has access to the topics in the source, but no SCRAM credentials here."
                        + " Create them, or add --accept access if it authenticates in another way.")
                .toList();
    }

    private boolean hasPassword(String user) {
        return context.broker().metadata().image().scram().mechanisms().values().stream()
                .anyMatch(users -> users.containsKey(user));
    }
}
