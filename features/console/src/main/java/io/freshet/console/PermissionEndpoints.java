// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.ResourcePattern.WILDCARD_RESOURCE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.lag.GroupLag;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.AclDecisions.Grant;
import io.freshet.metadata.MetadataNode;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The effective permissions of a principal, and on a topic. Only the rows of the requested page are evaluated. */
record PermissionEndpoints(
        MetadataNode metadata, ClusterView view, Optional<AuthorizerSettings> settings, Executor executor) {
    private static final List<ResourcePattern> ALWAYS_LISTED = List.of(
            new ResourcePattern(TOPIC, WILDCARD_RESOURCE, LITERAL),
            new ResourcePattern(GROUP, WILDCARD_RESOURCE, LITERAL),
            new ResourcePattern(TRANSACTIONAL_ID, WILDCARD_RESOURCE, LITERAL),
            new ResourcePattern(CLUSTER, Resource.CLUSTER_NAME, LITERAL));

    private static final Comparator<ResourcePattern> WILDCARD_LAST = Comparator.comparing(ResourcePattern::resourceType)
            .thenComparing(pattern -> pattern.name().equals(WILDCARD_RESOURCE))
            .thenComparing(ResourcePattern::name)
            .thenComparing(ResourcePattern::patternType);

    /** A prefix or wildcard stands for the names that match it and no more specific row. */
    record OnResource(ResourceType type, String name, PatternType pattern, List<Grant> grants) {}

    /** {@code User:*} stands for the principals without a row. */
    record OfPrincipal(String principal, boolean isSuperUser, List<Grant> grants) {}

    Listing<OfPrincipal> onTopic(String topic, Map<String, String> parameters, HttpPermissions viewer) {
        AclDecisions all = decisions(viewer);
        AclDecisions decisions =
                new AclDecisions(all.authorizer(), all.on(TOPIC, topic).toList(), all.scopes());
        Set<String> principals = new HashSet<>(superUsers());
        principals.add(AclDecisions.EVERYONE);
        decisions.acls().forEach(acl -> principals.add(acl.entry().principal()));
        Comparator<String> everyoneLast = Comparator.comparing(AclDecisions.EVERYONE::equals);
        return Listing.of(
                        List.copyOf(principals),
                        name -> name,
                        Map.of("name", everyoneLast),
                        "name",
                        parameters,
                        Map.of())
                .map(name -> new OfPrincipal(name, superUsers().contains(name), decisions.grants(name, TOPIC, topic)));
    }

    CompletableFuture<Listing<OnResource>> ofPrincipal(Map<String, String> parameters, HttpPermissions viewer) {
        String principal = parameters.getOrDefault("principal", "");
        if (!principal.contains(":")) {
            throw new FreshetException(
                    ErrorKind.INVALID, "principal=" + principal + " is invalid; use a value such as User:alice");
        }
        AclDecisions all = decisions(viewer);
        AclDecisions own = all.of(principal);
        // With allow.everyone.if.no.acl.found, the ACLs of others close resources to this principal.
        boolean isOpen = settings.filter(AuthorizerSettings::isOpenWithoutAcls).isPresent();
        List<AclBinding> relevant = superUsers().contains(principal) ? List.of() : (isOpen ? all : own).acls();
        List<ResourcePattern> scoped = relevant.stream()
                .filter(acl -> all.scopes().isLimited(acl))
                .map(AclBinding::pattern)
                .distinct()
                .toList();
        return groups(scoped)
                .thenApplyAsync(
                        groups -> page(relevant, linked(scoped, groups, all.scopes(), viewer), parameters)
                                .map(resource -> row(own, principal, resource)),
                        executor);
    }

    private static Listing<ResourcePattern> page(
            List<AclBinding> acls, Stream<ResourcePattern> linked, Map<String, String> parameters) {
        Stream<ResourcePattern> patterns =
                acls.stream().map(AclBinding::pattern).filter(pattern -> pattern.resourceType() != CLUSTER);
        return Listing.of(
                Stream.concat(Stream.concat(ALWAYS_LISTED.stream(), patterns), linked)
                        .distinct()
                        .toList(),
                pattern -> pattern.resourceType() + " " + pattern.name(),
                Map.of("name", WILDCARD_LAST),
                "name",
                parameters,
                Map.of());
    }

    /** Listing groups is expensive, so it is done only if an ACL for groups is scoped. */
    private CompletableFuture<List<String>> groups(List<ResourcePattern> scoped) {
        if (scoped.stream().noneMatch(pattern -> pattern.resourceType() == GROUP)) {
            return CompletableFuture.completedFuture(List.of());
        }
        return view.groups()
                .thenApply(groups -> groups.byBroker().values().stream()
                        .flatMap(report -> report.groups().stream())
                        .map(GroupLag::group)
                        .toList());
    }

    /** No pattern describes the resources to which a scoped or withheld ACL applies, so each gets a row. */
    private Stream<ResourcePattern> linked(
            List<ResourcePattern> scoped, List<String> groups, AclScopes scopes, HttpPermissions viewer) {
        if (scoped.isEmpty()) {
            return Stream.empty();
        }
        return Stream.concat(
                        view.image().topics().topicsByName().keySet().stream()
                                .filter(viewer::seesTopic)
                                .map(topic -> new ResourcePattern(TOPIC, topic, LITERAL)),
                        groups.stream()
                                .filter(viewer::seesGroup)
                                .map(group -> new ResourcePattern(GROUP, group, LITERAL)))
                .filter(one -> !scopes.linksOf(one.resourceType(), one.name()).isEmpty())
                .filter(one -> scoped.stream()
                        .anyMatch(pattern -> AclDecisions.covers(pattern, one.resourceType(), one.name())));
    }

    private static OnResource row(AclDecisions decisions, String principal, ResourcePattern resource) {
        String name = resource.name();
        String example = resource.patternType() == PatternType.PREFIXED
                ? name + AclDecisions.UNLISTED
                : name.equals(WILDCARD_RESOURCE) ? AclDecisions.UNLISTED : name;
        return new OnResource(
                resource.resourceType(),
                name,
                resource.patternType(),
                decisions.grants(principal, resource.resourceType(), example));
    }

    private Set<String> superUsers() {
        return settings.map(AuthorizerSettings::superUsers).orElse(Set.of());
    }

    private AclDecisions decisions(HttpPermissions viewer) {
        if (viewer.permissions().isPlugin()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "An authorizer plugin decides, so permissions cannot be derived from ACLs; use the plugin's own tools");
        }
        List<AclBinding> acls =
                settings.isEmpty() ? List.of() : viewer.permissions().acls(view.image(), AclBindingFilter.ANY);
        return new AclDecisions(viewer.permissions(), acls, new AclScopes(metadata.links()));
    }
}
