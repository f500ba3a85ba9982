// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.access;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.jspecify.annotations.Nullable;

/** A set of ACLs, and how ACLs relate to each other under the rules of Kafka's authorizer. Immutable. */
public final class Acls {
    public static final String EVERYONE = "User:*";
    public static final String ANONYMOUS = "User:ANONYMOUS";
    private static final String ANY = "*";

    private final List<AclBinding> all;
    private final Map<ResourcePattern, List<AclBinding>> byResource;
    private final List<AclBinding> prefixed;

    public Acls(Collection<AclBinding> acls) {
        all = List.copyOf(acls);
        byResource = all.stream().collect(Collectors.groupingBy(AclBinding::pattern));
        prefixed = all.stream().filter(acl -> prefixOf(acl.pattern()) != null).toList();
    }

    public static Set<AclBinding> in(MetadataImage image) {
        return image.acls().acls().values().stream().map(StandardAcl::toBinding).collect(Collectors.toSet());
    }

    /** The ACLs that apply to at least one resource of the pattern. */
    public Stream<AclBinding> on(ResourcePattern pattern) {
        Stream<AclBinding> candidates = prefixOf(pattern) == null
                ? Stream.concat(byResource.getOrDefault(pattern, List.of()).stream(), prefixed.stream())
                : all.stream();
        return candidates.filter(acl -> covers(acl.pattern(), pattern) || covers(pattern, acl.pattern()));
    }

    /** The parts of the permission that a DENY applies to, each with that DENY as its key. */
    public Map<AclBinding, AclBinding> denials(AclBinding permission) {
        AccessControlEntry entry = permission.entry();
        return on(permission.pattern())
                .filter(acl -> !isAllow(acl) && shareClients(acl, permission) && includes(acl, entry.operation()))
                .distinct()
                .collect(Collectors.toMap(
                        deny -> deny,
                        deny -> allow(
                                entry.principal().equals(EVERYONE)
                                        ? deny.entry().principal()
                                        : entry.principal(),
                                entry.host().equals(ANY) ? deny.entry().host() : entry.host(),
                                entry.operation(),
                                covers(deny.pattern(), permission.pattern()) ? permission.pattern() : deny.pattern())));
    }

    /** Whether the DENY rejects a part of what one of these ALLOWs grants. */
    public boolean hasAllowBlockedBy(AclBinding deny) {
        AclOperation denied = deny.entry().operation();
        return on(deny.pattern())
                .anyMatch(acl -> isAllow(acl)
                        && shareClients(acl, deny)
                        && (denied == AclOperation.ALL || includes(acl, denied)));
    }

    /** Whether one ACL of the type applies to all of the permission. */
    public boolean has(AclPermissionType type, AclBinding permission) {
        return on(permission.pattern())
                .anyMatch(acl -> acl.entry().permissionType() == type && covers(acl, permission));
    }

    /** Whether {@code acl} applies to all clients, resources and operations of {@code other}. */
    public static boolean covers(AclBinding acl, AclBinding other) {
        return covers(acl.entry().principal(), other.entry().principal(), EVERYONE)
                && covers(acl.entry().host(), other.entry().host(), ANY)
                && covers(acl.pattern(), other.pattern())
                && includes(acl, other.entry().operation());
    }

    private static boolean covers(ResourcePattern pattern, ResourcePattern other) {
        String prefix = prefixOf(pattern);
        return prefix == null
                ? pattern.equals(other)
                : pattern.resourceType() == other.resourceType() && other.name().startsWith(prefix);
    }

    private static boolean covers(String name, String other, String wildcard) {
        return name.equals(wildcard) || name.equals(other);
    }

    private static boolean shareClients(AclBinding one, AclBinding other) {
        return overlap(one.entry().principal(), other.entry().principal(), EVERYONE)
                && overlap(one.entry().host(), other.entry().host(), ANY);
    }

    private static boolean overlap(String name, String other, String wildcard) {
        return other.equals(wildcard) || covers(name, other, wildcard);
    }

    /** Only an ALLOW implies other operations. */
    public static boolean includes(AclBinding acl, AclOperation operation) {
        AclOperation own = acl.entry().operation();
        AclOperation implied = switch (own) {
            case READ, WRITE, DELETE, ALTER -> AclOperation.DESCRIBE;
            case ALTER_CONFIGS -> AclOperation.DESCRIBE_CONFIGS;
            default -> own;
        };
        return own == AclOperation.ALL || own == operation || (isAllow(acl) && implied == operation);
    }

    public static boolean isAllow(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }

    public static boolean allowsProducing(AclBinding acl) {
        return isAllow(acl) && acl.pattern().resourceType() == ResourceType.TOPIC && includes(acl, AclOperation.WRITE);
    }

    public static AclBinding allow(String principal, String host, AclOperation operation, ResourcePattern pattern) {
        return new AclBinding(pattern, new AccessControlEntry(principal, host, operation, AclPermissionType.ALLOW));
    }

    public static ResourcePattern literal(ResourceType type, String name) {
        return new ResourcePattern(type, name, PatternType.LITERAL);
    }

    /** Empty for the wildcard; null if the pattern names one resource. */
    public static @Nullable String prefixOf(ResourcePattern pattern) {
        if (pattern.patternType() == PatternType.PREFIXED) {
            return pattern.name();
        }
        return pattern.name().equals(ANY) ? "" : null;
    }
}
