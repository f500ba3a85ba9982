// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.Links;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/**
 * What a link remembers of the ACLs that it follows, as fingerprints.
 *
 * @param created by the link. Each is stored before its ACL is created
 * @param scoped those of them that apply only to the link's topics and groups; see {@link AclScopes}
 * @param withheld the ALLOWs that the source has revoked, and that stay for resources outside the link
 * @param seen in both clusters. Such an ACL that only one cluster still has was removed in the other
 * @param kept the copies of release 0.5.0 that the source does not have, and that only an operator can judge
 */
record AclLedger(Set<String> created, Set<String> scoped, Set<String> withheld, Set<String> seen, Set<String> kept) {
    /** Always among {@link #seen}, which release 0.5.0 does not store. */
    static final String CURRENT = "-";

    private static final String SEEN = "acls-seen";
    private static final String KEPT = "acls-kept";

    static AclLedger of(Links links, String link) {
        return new AclLedger(
                links.created(link, AclScopes.CREATED),
                links.created(link, AclScopes.SCOPED),
                links.created(link, AclScopes.WITHHELD),
                links.created(link, SEEN),
                links.created(link, KEPT));
    }

    /** Among {@link #seen} while the link has literal copies in place of the ACL. */
    static String narrowed(AclBinding original) {
        return CURRENT + AclScopes.fingerprint(original);
    }

    boolean hasNarrowed() {
        return seen.stream().anyMatch(entry -> entry.startsWith(CURRENT) && !entry.equals(CURRENT));
    }

    /**
     * After a migration, the ACLs are the operator's, also if the link gets more topics. It remembers only what was revoked here, which
     * includes the ACLs that stayed narrowed.
     */
    AclLedger ended(Collection<AclBinding> present) {
        Set<String> revoked = seen.stream()
                .map(entry ->
                        entry.startsWith(CURRENT) && !entry.equals(CURRENT) ? entry.substring(CURRENT.length()) : entry)
                .collect(Collectors.toCollection(HashSet::new));
        revoked.removeAll(fingerprints(present));
        return new AclLedger(Set.of(), Set.of(), Set.of(), revoked, kept);
    }

    /** The ACLs that apply to more resources when the migration ends. */
    Set<String> limited() {
        return Stream.concat(scoped.stream(), withheld.stream()).collect(Collectors.toSet());
    }

    /** After the link has deleted its scoped copies. */
    AclLedger discarded() {
        Set<String> remaining = new HashSet<>(seen);
        remaining.removeAll(scoped);
        return new AclLedger(created, Set.of(), Set.of(), remaining, kept);
    }

    boolean isOfEarlierRelease() {
        return !created.isEmpty() && !seen.contains(CURRENT);
    }

    AclLedger withSeen(Collection<AclBinding> acls) {
        Set<String> all = new HashSet<>(seen);
        all.addAll(fingerprints(acls));
        return new AclLedger(created, scoped, withheld, all, kept);
    }

    /** Also knows what {@code other}, a link of the same source, knows of revocations. */
    AclLedger withRevocationsOf(AclLedger other, Collection<AclBinding> absentAllows) {
        Set<String> all = new HashSet<>(withheld);
        all.addAll(other.withheld);
        Set<String> removed = new HashSet<>(other.seen);
        removed.removeAll(other.scoped); // the link may be deleting them itself
        return new AclLedger(created, scoped, all, seen, kept).withSeen(among(absentAllows, removed));
    }

    LinkStore.Change addTo(LinkStore.Change change, Link link) {
        return change.put(link)
                .putCreated(link, AclScopes.CREATED, created)
                .putCreated(link, AclScopes.SCOPED, scoped)
                .putCreated(link, AclScopes.WITHHELD, withheld)
                .putCreated(link, SEEN, seen)
                .putCreated(link, KEPT, kept);
    }

    static Set<String> fingerprints(Collection<AclBinding> acls) {
        return acls.stream().map(AclScopes::fingerprint).collect(Collectors.toCollection(HashSet::new));
    }

    static Set<AclBinding> among(Collection<AclBinding> acls, Set<String> fingerprints) {
        return acls.stream()
                .filter(acl -> !fingerprints.isEmpty() && fingerprints.contains(AclScopes.fingerprint(acl)))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
