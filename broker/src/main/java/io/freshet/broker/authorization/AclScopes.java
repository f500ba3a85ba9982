// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The ACLs that cluster links limit until their migrations end. A scoped ACL is a copy that applies only to the topics and groups of its
 * links. A withheld ACL was revoked at a link's source, and applies only to other resources. Nodes without the link feature authorize
 * requests too, so this reads the entries of links itself. Thread-safe.
 */
public final class AclScopes {
    /** This and the next two name the entries {@code made/LINK/KIND/N}, which list fingerprints. */
    public static final String SCOPED = "acls-scoped";

    public static final String WITHHELD = "acls-withheld";
    public static final String CREATED = "acls";

    /** Of the requests with which a link changes this cluster. Brokers of other releases rely on it. */
    public static final String LINK_CLIENT_ID = "freshet-link";

    private static final int FINGERPRINT_BYTES = 12;

    private final CatalogEntries entries;
    private final Map<String, Set<String>> scopedByLink = new HashMap<>();
    private final Map<String, Set<String>> withheldByLink = new HashMap<>();
    private final Map<String, List<Pattern>> groupsByLink = new HashMap<>();
    private final Map<String, Set<String>> linksByTopic = new ConcurrentHashMap<>();

    /** @param entries of all links */
    public AclScopes(CatalogEntries entries) {
        this.entries = entries;
        entries.startingWith("made/").forEach((name, fingerprints) -> {
            String[] parts = name.split("/", -1);
            if (parts[2].equals(SCOPED) || parts[2].equals(WITHHELD)) {
                (parts[2].equals(SCOPED) ? scopedByLink : withheldByLink)
                        .computeIfAbsent(parts[1], _ -> new HashSet<>())
                        .addAll(List.of(fingerprints.split(" ")));
                groupsByLink.computeIfAbsent(parts[1], this::selectedGroups);
            }
        });
    }

    private List<Pattern> selectedGroups(String link) {
        return entry("link/" + link)
                .at("/selection/groups")
                .valueStream()
                .map(pattern -> Pattern.compile(pattern.asText()))
                .toList();
    }

    /** The changes after which no link takes these ACLs for its copies, or limits them. */
    static List<EntryChange> forget(CatalogEntries entries, List<AclBinding> acls) {
        Set<String> forgotten = acls.stream().map(AclScopes::fingerprint).collect(Collectors.toSet());
        List<EntryChange> changes = new ArrayList<>();
        entries.startingWith("made/").forEach((name, fingerprints) -> {
            String remaining = Stream.of(fingerprints.split(" "))
                    .filter(fingerprint -> !forgotten.contains(fingerprint))
                    .collect(Collectors.joining(" "));
            if (List.of(SCOPED, WITHHELD, CREATED).contains(name.split("/", -1)[2])
                    && !remaining.equals(fingerprints)) {
                changes.add(new EntryChange(name, fingerprints, remaining.isEmpty() ? null : remaining));
            }
        });
        return changes;
    }

    private JsonNode entry(String name) {
        return PeerRequest.decode(
                StandardCharsets.UTF_8.encode(entries.get(name).orElse("{}")), JsonNode.class);
    }

    Set<String> links() {
        return groupsByLink.keySet();
    }

    boolean hasSameAcls(AclScopes other) {
        return scopedByLink.equals(other.scopedByLink) && withheldByLink.equals(other.withheldByLink);
    }

    /** The links to whose topics and groups the ACL is limited; empty if it applies to all. */
    public Set<String> linksOf(AclBinding acl) {
        return linksWith(acl, scopedByLink);
    }

    /** The links to whose topics and groups the ACL does not apply. */
    public Set<String> linksWithholding(AclBinding acl) {
        return linksWith(acl, withheldByLink);
    }

    private static Set<String> linksWith(AclBinding acl, Map<String, Set<String>> fingerprintsByLink) {
        if (fingerprintsByLink.isEmpty()) {
            return Set.of();
        }
        String fingerprint = fingerprint(acl);
        return fingerprintsByLink.entrySet().stream()
                .filter(link -> link.getValue().contains(fingerprint))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Whether the ACL is scoped or withheld. */
    public boolean isLimited(AclBinding acl) {
        return !linksOf(acl).isEmpty() || !linksWithholding(acl).isEmpty();
    }

    /** Whether the ACL applies to a resource that its pattern matches, and that belongs to exactly these links. */
    public boolean applies(AclBinding acl, Set<String> links) {
        Set<String> limits = linksOf(acl);
        return (limits.isEmpty() || !Collections.disjoint(limits, links))
                && Collections.disjoint(linksWithholding(acl), links);
    }

    /**
     * Whether a listing with this filter has the ACL. A filter with a name gets no scoped DENY that leaves some of the named resources
     * unprotected. Otherwise, {@code kafka-acls.sh --add} would skip an equal DENY as already existing.
     */
    boolean lists(ResourcePatternFilter filter, AclBinding acl) {
        if (filter.name() == null || acl.entry().permissionType() != AclPermissionType.DENY) {
            return true;
        }
        boolean namesMany =
                filter.patternType() == PatternType.PREFIXED || filter.name().equals(ResourcePattern.WILDCARD_RESOURCE);
        return applies(acl, namesMany ? Set.of() : linksOf(acl.pattern().resourceType(), filter.name()));
    }

    /** The links whose ACLs apply to a resource. */
    public Set<String> linksOf(ResourceType type, String name) {
        if (type == ResourceType.GROUP) {
            return links().stream()
                    .filter(link -> groupsByLink.getOrDefault(link, List.of()).stream()
                            .anyMatch(pattern -> pattern.matches(name)))
                    .collect(Collectors.toSet());
        }
        if (type != ResourceType.TOPIC
                || (!linksByTopic.containsKey(name)
                        && entries.get("topic/" + name).isEmpty())) {
            return Set.of();
        }
        return linksByTopic.computeIfAbsent(name, _ -> {
            String link = entry("topic/" + name).path("link").asText();
            return links().contains(link) ? Set.of(link) : Set.of();
        });
    }

    public static String fingerprint(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        AccessControlEntry entry = acl.entry();
        return digest(
                pattern.resourceType().code(),
                pattern.patternType().code(),
                pattern.name(),
                entry.principal(),
                entry.host(),
                entry.operation().code(),
                entry.permissionType().code());
    }

    /** Fingerprints are stored, so their computation is part of the format. */
    public static String digest(Object... fields) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(PeerRequest.encode(fields));
            return Base64.getEncoder().encodeToString(Arrays.copyOf(hash, FINGERPRINT_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
