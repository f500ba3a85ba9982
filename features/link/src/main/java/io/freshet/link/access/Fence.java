// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.access;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
 * Keeps producers from writing to the source. A fence is a DENY of Write on one topic, with a marker: the same DENY for a principal that
 * nobody has. The source's ACLs therefore show which DENYs are fences, whoever has created them.
 */
public final class Fence {
    /** Only the link's user is granted these transactional IDs. */
    public static final String FEED_PREFIX = "freshet-link-";

    static final String MARKER = "User:freshet-fence:";

    private Fence() {}

    /** The DENYs that fence these topics, by principal, with their markers. */
    public static List<AclBinding> of(Map<String, Set<String>> topics) {
        return topics.entrySet().stream()
                .flatMap(writer -> writer.getValue().stream()
                        .flatMap(topic ->
                                Stream.of(deny(MARKER + writer.getKey(), topic), deny(writer.getKey(), topic))))
                .toList();
    }

    static AclBinding deny(String principal, String topic) {
        return new AclBinding(
                Acls.literal(ResourceType.TOPIC, topic),
                new AccessControlEntry(principal, "*", AclOperation.WRITE, AclPermissionType.DENY));
    }

    /** The fenced topics, by principal. */
    public static Map<String, Set<String>> in(Collection<AclBinding> acls, Predicate<String> topics) {
        Map<String, Set<String>> fenced = new TreeMap<>();
        for (AclBinding acl : acls) {
            String principal = acl.entry().principal();
            String topic = acl.pattern().name();
            if (principal.startsWith(MARKER) && acl.equals(deny(principal, topic)) && topics.test(topic)) {
                fenced.computeIfAbsent(principal.substring(MARKER.length()), _ -> new TreeSet<>())
                        .add(topic);
            }
        }
        return fenced;
    }

    /** The topics that each principal may write to, except those of {@code own}. ACLs do not show super users. */
    public static Map<String, Set<String>> writers(
            Collection<AclBinding> atSource, Collection<String> topics, Set<String> own) {
        Acls acls = new Acls(atSource);
        Map<String, Set<String>> writers = new TreeMap<>();
        for (String topic : topics) {
            ResourcePattern resource = Acls.literal(ResourceType.TOPIC, topic);
            acls.on(resource)
                    .filter(Acls::allowsProducing)
                    .map(AclBinding::entry)
                    .filter(entry -> !own.contains(entry.principal())
                            && !acls.has(
                                    AclPermissionType.DENY,
                                    Acls.allow(entry.principal(), entry.host(), AclOperation.WRITE, resource)))
                    .forEach(entry -> writers.computeIfAbsent(entry.principal(), _ -> new TreeSet<>())
                            .add(topic));
        }
        return writers;
    }

    /**
     * The principals of the link's user, without those that clients share. Only an ACL shows the principal of a certificate or a token.
     *
     * @param likely according to the link's settings
     */
    public static Set<String> principalsOfLink(Collection<AclBinding> atSource, String likely) {
        ResourcePattern feed = new ResourcePattern(ResourceType.TRANSACTIONAL_ID, FEED_PREFIX, PatternType.PREFIXED);
        return Stream.concat(
                        Stream.of(likely),
                        atSource.stream()
                                .filter(acl ->
                                        Acls.isAllow(acl) && acl.pattern().equals(feed))
                                .map(acl -> acl.entry().principal()))
                .filter(principal ->
                        !Set.of("User:", Acls.EVERYONE, Acls.ANONYMOUS).contains(principal))
                .collect(Collectors.toSet());
    }

    /** The ACLs that are the users' own: neither fences, nor those of the link's user. */
    public static Set<AclBinding> ofClients(Collection<AclBinding> atSource, String likely) {
        Set<String> own = principalsOfLink(atSource, likely);
        Set<AclBinding> acls = new HashSet<>(atSource);
        of(in(atSource, _ -> true)).forEach(acls::remove);
        acls.removeIf(acl -> own.contains(acl.entry().principal()));
        return acls;
    }
}
