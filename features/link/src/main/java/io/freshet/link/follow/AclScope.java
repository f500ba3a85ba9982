// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static io.freshet.link.access.Acls.prefixOf;

import io.freshet.link.access.Acls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Limits the source's ACLs to what a link covers. Control of the source must not grant permissions on anything else in this cluster, so a
 * prefixed or wildcard ACL is either scoped by the authorizer, or narrowed to the linked topics and the selected groups.
 */
final class AclScope {

    private final TreeSet<String> topics;
    private final boolean hasGroups;
    private final TreeSet<String> groups = new TreeSet<>();
    private final Set<String> groupPrefixes = new HashSet<>();

    /** @param groupPatterns those of the forms {@code name} and {@code prefix.*} also cover groups that no ACL names */
    AclScope(Set<String> topics, List<String> groupPatterns, Collection<AclBinding> atSource) {
        this.topics = new TreeSet<>(topics);
        hasGroups = !groupPatterns.isEmpty();
        for (String pattern : groupPatterns) {
            if (pattern.matches("[\\w-]*\\.\\*")) {
                groupPrefixes.add(pattern.substring(0, pattern.length() - 2));
            } else if (pattern.matches("[\\w.-]+")) {
                groups.add(pattern);
            }
        }
        atSource.stream()
                .map(AclBinding::pattern)
                .filter(pattern -> pattern.resourceType() == ResourceType.GROUP && prefixOf(pattern) == null)
                .map(ResourcePattern::name)
                .filter(Clusters.matcher(groupPatterns))
                .forEach(groups::add);
        groups.removeIf(this::hasSelectedPrefix);
    }

    /** Includes selected groups that neither a pattern nor an ACL names. */
    void addGroups(Collection<String> names) {
        names.stream().filter(name -> !hasSelectedPrefix(name)).forEach(groups::add);
    }

    /** The ACLs that have the same effect as {@code acl} within the scope, and none outside it. */
    List<AclBinding> narrow(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        List<ResourcePattern> narrowed = new ArrayList<>();
        if (pattern.resourceType() == ResourceType.TOPIC) {
            narrowed.addAll(literals(pattern, topics));
        } else if (pattern.resourceType() == ResourceType.GROUP) {
            String prefix = prefixOf(pattern);
            if (hasSelectedPrefix(prefix == null ? pattern.name() : prefix)) {
                return List.of(acl);
            }
            narrowed.addAll(literals(pattern, groups));
            groupPrefixes.stream()
                    .filter(selected -> prefix != null && selected.startsWith(prefix))
                    .forEach(selected ->
                            narrowed.add(new ResourcePattern(ResourceType.GROUP, selected, PatternType.PREFIXED)));
        }
        return narrowed.stream()
                .map(resource -> new AclBinding(resource, acl.entry()))
                .toList();
    }

    /** Whether the link copies an ACL in its own form. A DENY of another resource limits the wider ALLOWs when the migration ends. */
    boolean selects(AclBinding acl) {
        ResourceType type = acl.pattern().resourceType();
        boolean isCopiedType =
                !topics.isEmpty() && (type == ResourceType.TOPIC || (type == ResourceType.GROUP && hasGroups));
        return isCopiedType
                && (prefixOf(acl.pattern()) != null
                        || !Acls.isAllow(acl)
                        || !narrow(acl).isEmpty());
    }

    /** Whether the ACL applies to one of {@code topics}. */
    static boolean concerns(AclBinding acl, TreeSet<String> topics) {
        String prefix = prefixOf(acl.pattern());
        String first = topics.ceiling(prefix == null ? acl.pattern().name() : prefix);
        return acl.pattern().resourceType() == ResourceType.TOPIC
                && first != null
                && (prefix == null ? first.equals(acl.pattern().name()) : first.startsWith(prefix));
    }

    private boolean hasSelectedPrefix(String name) {
        return groupPrefixes.stream().anyMatch(name::startsWith);
    }

    private static List<ResourcePattern> literals(ResourcePattern pattern, TreeSet<String> names) {
        String prefix = prefixOf(pattern);
        return names.tailSet(prefix == null ? pattern.name() : prefix).stream()
                .takeWhile(name -> prefix == null ? name.equals(pattern.name()) : name.startsWith(prefix))
                .map(name -> new ResourcePattern(pattern.resourceType(), name, PatternType.LITERAL))
                .toList();
    }
}
