// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.metadata.CatalogEntries;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The ACLs that cluster links have copied, and that apply only to the topics and groups of their links until the migrations end. Nodes
 * without the link feature authorize requests too, so this reads the entries of links itself. Thread-safe.
 */
public final class AclScopes {
    /** Names the entries {@code made/LINK/acls-scoped/N}, which list fingerprints. */
    public static final String KIND = "acls-scoped";

    private static final int FINGERPRINT_BYTES = 12;

    private final CatalogEntries entries;
    private final Map<String, Set<String>> fingerprintsByLink = new HashMap<>();
    private final Map<String, List<Pattern>> groupsByLink = new HashMap<>();
    private final Map<String, Set<String>> linksByTopic = new ConcurrentHashMap<>();

    /** @param entries of all links */
    public AclScopes(CatalogEntries entries) {
        this.entries = entries;
        entries.startingWith("made/").forEach((name, fingerprints) -> {
            String[] parts = name.split("/", -1);
            if (parts[2].equals(KIND)) {
                fingerprintsByLink
                        .computeIfAbsent(parts[1], _ -> new HashSet<>())
                        .addAll(List.of(fingerprints.split(" ")));
            }
        });
        fingerprintsByLink
                .keySet()
                .forEach(link -> groupsByLink.put(
                        link,
                        entry("link/" + link)
                                .at("/selection/groups")
                                .valueStream()
                                .map(pattern -> Pattern.compile(pattern.asText()))
                                .toList()));
    }

    private JsonNode entry(String name) {
        return PeerRequest.decode(
                StandardCharsets.UTF_8.encode(entries.get(name).orElse("{}")), JsonNode.class);
    }

    Set<String> links() {
        return fingerprintsByLink.keySet();
    }

    boolean hasSameAcls(AclScopes other) {
        return fingerprintsByLink.equals(other.fingerprintsByLink);
    }

    /** The links to whose topics and groups the ACL is limited; empty if it applies to all. */
    public Set<String> linksOf(AclBinding acl) {
        if (fingerprintsByLink.isEmpty()) {
            return Set.of();
        }
        String fingerprint = fingerprint(acl);
        return links().stream()
                .filter(link -> fingerprintsByLink.getOrDefault(link, Set.of()).contains(fingerprint))
                .collect(Collectors.toSet());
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
