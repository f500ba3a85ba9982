// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.link.access.Acls;
import io.freshet.link.access.Fence;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Compares what clients may do with some topics, the selected groups and their transactional IDs in the two clusters. Immutable. */
public final class AclComparison {
    /** What producers and consumers need. */
    private static final Set<AclOperation> CLIENT_OPERATIONS =
            Set.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);

    private final Acls source;
    private final Acls local;
    private final List<ResourcePattern> resources = new ArrayList<>();
    /** What the source allows, with one operation each. */
    private final Set<AclBinding> permissions = new HashSet<>();
    /** The ALLOWs that the link has copied.  */
    private final List<AclBinding> copied;

    /** @param groups all groups of the source */
    public AclComparison(
            List<String> topics,
            List<String> groupPatterns,
            Collection<String> groups,
            Collection<AclBinding> atSource,
            Collection<AclBinding> here,
            Predicate<AclBinding> isCopied) {
        source = new Acls(atSource);
        local = new Acls(here);
        List<String> selected =
                groups.stream().filter(Clusters.matcher(groupPatterns)).toList();
        topics.forEach(topic -> resources.add(Acls.literal(ResourceType.TOPIC, topic)));
        selected.forEach(group -> resources.add(Acls.literal(ResourceType.GROUP, group)));
        if (atSource.isEmpty() && here.stream().noneMatch(isCopied)) {
            resources.add(Acls.literal(ResourceType.TRANSACTIONAL_ID, ResourcePattern.WILDCARD_RESOURCE));
        }
        AclScope scope = new AclScope(Set.copyOf(topics), groupPatterns, atSource);
        scope.addGroups(selected);
        copied = here.stream()
                .filter(Acls::isAllow)
                .filter(isCopied)
                .flatMap(acl -> scope.narrow(acl).stream())
                .toList();

        Stream<AclBinding> localAllows = here.stream().filter(Acls::isAllow).flatMap(acl -> scope.narrow(acl).stream());
        atSource.stream().flatMap(acl -> scope.narrow(acl).stream()).forEach(this::addPermissions);
        // A producer may have its permission only here.
        Set<String> producers = Stream.concat(permissions.stream(), localAllows)
                .filter(Acls::allowsProducing)
                .map(acl -> acl.entry().principal())
                .collect(Collectors.toSet());
        atSource.stream()
                .filter(acl -> acl.pattern().resourceType() == ResourceType.TRANSACTIONAL_ID
                        && !acl.pattern().name().startsWith(Fence.FEED_PREFIX))
                .filter(acl -> producers.contains(acl.entry().principal())
                        || producers.contains(Acls.EVERYONE)
                        || acl.entry().principal().equals(Acls.EVERYONE))
                .forEach(this::addPermissions);
    }

    /** Whether the link has created an ACL. */
    public static Predicate<AclBinding> copiedBy(Link link, Links links) {
        Set<String> created = links.created(link.name(), AclScopes.CREATED);
        return acl -> created.contains(AclScopes.fingerprint(acl));
    }

    private void addPermissions(AclBinding acl) {
        operations(acl.pattern()).stream()
                .filter(operation -> Acls.isAllow(acl) && Acls.includes(acl, operation))
                .map(operation ->
                        Acls.allow(acl.entry().principal(), acl.entry().host(), operation, acl.pattern()))
                .filter(permission -> !source.has(AclPermissionType.DENY, permission))
                .forEach(permissions::add);
    }

    private static Set<AclOperation> operations(ResourcePattern pattern) {
        return switch (pattern.resourceType()) {
            case GROUP -> Set.of(AclOperation.READ, AclOperation.DESCRIBE);
            case TRANSACTIONAL_ID -> Set.of(AclOperation.WRITE, AclOperation.DESCRIBE);
            default -> CLIENT_OPERATIONS;
        };
    }

    /** Those with a permission at the source, or with one that the link has kept here. Sorted. */
    public List<String> principals() {
        return Stream.concat(permissions.stream(), copied.stream())
                .map(acl -> acl.entry().principal())
                .distinct()
                .sorted()
                .toList();
    }

    /** The ALLOWs that this cluster lacks, without those that another one implies. */
    public List<AclBinding> missing(AuthorizerSettings authorizer) {
        List<AclBinding> missing = AclPlan.only(permissions, permission -> !isGranted(permission, authorizer));
        Acls all = new Acls(missing);
        return AclPlan.only(
                missing,
                acl -> all.on(acl.pattern()).noneMatch(other -> !other.equals(acl) && Acls.covers(other, acl)));
    }

    /** The DENYs of this cluster that reject something that the source allows. */
    public List<AclBinding> blocking(AuthorizerSettings authorizer) {
        return permissions.stream()
                .flatMap(permission -> local.denials(permission).entrySet().stream())
                .filter(denial -> !isSuperUser(denial.getValue(), authorizer)
                        && !source.has(AclPermissionType.DENY, denial.getValue()))
                .map(Map.Entry::getKey)
                .distinct()
                .toList();
    }

    /** The resources that no ACL of the source has granted, so that their users are unknown, unless {@code anyone} may use them here. */
    public List<ResourcePattern> unknown(AuthorizerSettings authorizer, String anyone) {
        Acls earlier = new Acls(copied);
        return resources.stream()
                .filter(resource ->
                        Stream.concat(source.on(resource), earlier.on(resource)).noneMatch(Acls::isAllow))
                .filter(resource -> !operations(resource).stream()
                        .allMatch(operation -> isAllowed(Acls.allow(anyone, "*", operation, resource), authorizer)))
                .toList();
    }

    private boolean isAllowed(AclBinding permission, AuthorizerSettings authorizer) {
        return isSuperUser(permission, authorizer)
                || (isGranted(permission, authorizer)
                        && local.denials(permission).isEmpty());
    }

    private boolean isGranted(AclBinding permission, AuthorizerSettings authorizer) {
        return isSuperUser(permission, authorizer)
                || local.has(AclPermissionType.ALLOW, permission)
                || (authorizer.isOpenWithoutAcls()
                        && local.on(permission.pattern()).findAny().isEmpty());
    }

    private static boolean isSuperUser(AclBinding permission, AuthorizerSettings authorizer) {
        return authorizer.superUsers().contains(permission.entry().principal());
    }
}
