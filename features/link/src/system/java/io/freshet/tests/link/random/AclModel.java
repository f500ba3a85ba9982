// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import io.freshet.link.state.Phase;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The ACLs that the manual promises for both clusters, and what they permit by Kafka's rules. It uses no code of the link. Only the ACLs of
 * {@link Side#GUESTS} and of all users are in it.
 */
final class AclModel {
    static final String EVERYONE = "User:*";
    static final String HOST = "127.0.0.1";

    final Set<AclBinding> atSource = new LinkedHashSet<>();
    final Set<AclBinding> here = new LinkedHashSet<>();

    /** The DENYs that a switch has added at the source. */
    final Set<AclBinding> fences = new HashSet<>();

    private final Set<AclBinding> copies = new HashSet<>();

    /** The copies that apply only to the link's topics and groups. */
    private final Set<AclBinding> scoped = new HashSet<>();

    /** The ALLOWs that the source has revoked, and that apply only outside the link. */
    private final Set<AclBinding> withheld = new HashSet<>();

    /** Those that the link has found in both clusters. */
    private final Set<AclBinding> seen = new HashSet<>();

    private Selection link = new Selection(Map.of(), Set.of());

    /** What the link has now. */
    record Selection(Map<String, Phase> topics, Set<String> groups) {
        Set<String> in(Predicate<Phase> phase) {
            return topics.keySet().stream()
                    .filter(topic -> phase.test(topics.get(topic)))
                    .collect(Collectors.toSet());
        }

        Set<String> unfinished() {
            return in(phase -> phase != Phase.FINISHED);
        }

        boolean has(ResourceType type, String name) {
            return (type == ResourceType.TOPIC ? topics.keySet() : groups).contains(name);
        }
    }

    /** Applies the last step. Returns whether the link has to notice something that changes no ACL. */
    boolean follow(Selection now) {
        now.in(Phase.SWITCHED::equals).stream()
                .filter(topic -> link.topics.get(topic) == Phase.COPYING)
                .forEach(this::fence);
        fences.removeIf(acl -> now.topics.get(acl.pattern().name()) == Phase.COPYING);
        link = now;
        if (link.unfinished().isEmpty()) {
            scoped.clear();
            withheld.clear();
            copies.clear();
            seen.removeAll(here);
            return false;
        }
        Set<AclBinding> hereBefore = Set.copyOf(here);
        List<Set<AclBinding>> before =
                List.of(Set.copyOf(seen), Set.copyOf(copies), Set.copyOf(scoped), Set.copyOf(withheld));
        atSource.stream().filter(this::isSelected).forEach(this::copy);
        here.removeIf(this::isRevokedAtSource);
        scoped.retainAll(here);
        copies.removeIf(acl -> !here.contains(acl) && !atSource.contains(acl));
        seen.removeIf(acl -> !atSource.contains(acl) && (!here.contains(acl) || copies.contains(acl) || !isAllow(acl)));
        seen.stream()
                .filter(acl -> !isFinal(acl) && isSelected(acl) && !atSource.contains(acl))
                .forEach(withheld::add);
        withheld.removeIf(acl -> !here.contains(acl) || atSource.contains(acl) || !isSelected(acl));
        seen.removeAll(withheld);
        return here.equals(hereBefore) && !before.equals(List.of(seen, copies, scoped, withheld));
    }

    /** The source's ACLs that an operator has also created in Freshet. */
    List<AclBinding> ownInBoth() {
        return atSource.stream()
                .filter(acl -> here.contains(acl) && !copies.contains(acl))
                .toList();
    }

    /** An ACL that an operator adds in Freshet applies to all resources, also if it was a copy. */
    void takeOver(AclBinding acl) {
        List.of(copies, scoped, withheld).forEach(acls -> acls.remove(acl));
    }

    private void copy(AclBinding acl) {
        if (!seen.contains(acl) && !isFinal(acl) && here.add(acl)) {
            copies.add(acl);
            scoped.add(acl);
        }
        if (here.contains(acl)) {
            seen.add(acl);
        }
    }

    private boolean isRevokedAtSource(AclBinding acl) {
        boolean isShared = seen.contains(acl) && isAllow(acl) && isLiteral(acl) && isSelected(acl);
        return !atSource.contains(acl) && !isFinal(acl) && (copies.contains(acl) || isShared) && !isNeeded(acl);
    }

    /** A literal DENY stays while it blocks an ALLOW that only Freshet has, unless the source has the same entry in a wider form. */
    private boolean isNeeded(AclBinding deny) {
        ResourceType type = deny.pattern().resourceType();
        String name = deny.pattern().name();
        return !isAllow(deny)
                && isLiteral(deny)
                && link.has(type, name)
                && atSource.stream().noneMatch(acl -> acl.entry().equals(deny.entry()) && applies(acl, type, name))
                && here.stream()
                        .filter(acl ->
                                Stream.of(atSource, copies, seen, withheld).noneMatch(acls -> acls.contains(acl)))
                        .anyMatch(acl -> isAllow(acl) && applies(acl, type, name) && blocks(deny, acl));
    }

    private static boolean blocks(AclBinding deny, AclBinding allow) {
        return overlap(deny.entry().principal(), allow.entry().principal(), EVERYONE)
                && overlap(deny.entry().host(), allow.entry().host(), "*")
                && (deny.entry().operation() == AclOperation.ALL
                        || includes(allow, deny.entry().operation()));
    }

    private static boolean overlap(String one, String other, String wildcard) {
        return one.equals(other) || one.equals(wildcard) || other.equals(wildcard);
    }

    private boolean isSelected(AclBinding acl) {
        ResourceType type = acl.pattern().resourceType();
        return (type == ResourceType.TOPIC || !link.groups.isEmpty())
                && (!isLiteral(acl)
                        || !isAllow(acl)
                        || link.has(type, acl.pattern().name()));
    }

    private boolean isFinal(AclBinding acl) {
        Predicate<String> applies = topic -> applies(acl, ResourceType.TOPIC, topic);
        return link.topics.keySet().stream().anyMatch(applies)
                && link.unfinished().stream().noneMatch(applies);
    }

    private void fence(String topic) {
        for (String guest : Side.GUESTS) {
            List<AclBinding> writing = atSource.stream()
                    .filter(acl -> acl.entry().principal().equals("User:" + guest)
                            && applies(acl, ResourceType.TOPIC, topic)
                            && includes(acl, AclOperation.WRITE))
                    .toList();
            if (writing.stream()
                    .filter(AclModel::isAllow)
                    .anyMatch(allow -> writing.stream()
                            .noneMatch(deny -> !isAllow(deny)
                                    && List.of("*", allow.entry().host())
                                            .contains(deny.entry().host())))) {
                fences.add(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                        new AccessControlEntry("User:" + guest, "*", AclOperation.WRITE, AclPermissionType.DENY)));
            }
        }
    }

    /** The copies stay if a topic was finished. */
    void deleteLink() {
        if (link.in(Phase.FINISHED::equals).isEmpty()) {
            here.removeAll(scoped);
        }
        List.of(copies, scoped, withheld, seen).forEach(Set::clear);
    }

    /** Whether the end of the migration extends a copy to this topic, or a withheld ACL to a finished one. */
    boolean reaches(String topic) {
        return scoped.stream().anyMatch(acl -> applies(acl, ResourceType.TOPIC, topic))
                || link.in(Phase.FINISHED::equals).stream()
                        .anyMatch(finished ->
                                withheld.stream().anyMatch(acl -> applies(acl, ResourceType.TOPIC, finished)));
    }

    boolean mayAtSource(String user, AclOperation operation, ResourceType type, String name) {
        return may(Stream.concat(atSource.stream(), fences.stream()), user, operation, type, name);
    }

    boolean mayHere(String user, AclOperation operation, ResourceType type, String name) {
        return may(
                here.stream().filter(acl -> !(link.has(type, name) ? withheld : scoped).contains(acl)),
                user,
                operation,
                type,
                name);
    }

    private static boolean may(
            Stream<AclBinding> acls, String user, AclOperation operation, ResourceType type, String name) {
        return acls.filter(acl ->
                        List.of(EVERYONE, "User:" + user).contains(acl.entry().principal()))
                .filter(acl -> applies(acl, type, name) && includes(acl, operation))
                .map(AclModel::isAllow)
                .collect(Collectors.toSet())
                .equals(Set.of(true));
    }

    private static boolean includes(AclBinding acl, AclOperation operation) {
        AclOperation own = acl.entry().operation();
        return own == operation || own == AclOperation.ALL || (isAllow(acl) && operation == AclOperation.DESCRIBE);
    }

    private static boolean applies(AclBinding acl, ResourceType type, String name) {
        ResourcePattern pattern = acl.pattern();
        return pattern.resourceType() == type
                && (pattern.patternType() == PatternType.PREFIXED
                        ? name.startsWith(pattern.name())
                        : List.of("*", name).contains(pattern.name()));
    }

    private static boolean isLiteral(AclBinding acl) {
        return acl.pattern().patternType() == PatternType.LITERAL
                && !acl.pattern().name().equals("*");
    }

    static boolean isAllow(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.ALLOW;
    }
}
