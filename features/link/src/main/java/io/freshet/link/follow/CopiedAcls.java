// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.access.Acls;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.Links;
import io.freshet.metadata.FreshetVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ACLs that a link has created in this cluster. It blocks. */
public record CopiedAcls(LinkContext context, Link link) {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedAcls.class);
    private static final int ATTEMPTS = 20;

    /** Whether copies keep their form. Plugins and earlier releases cannot limit an ACL to the link's topics and groups. */
    public boolean areScoped() {
        return FreshetVersion.of(context.broker().metadata().image()) >= FreshetVersion.SCOPED_ACLS
                && !context.broker().endpoints().permissions().isPlugin();
    }

    /** Whether the link has scoped or withheld an ACL. */
    public static boolean areLimited(Links links, String link) {
        return !AclLedger.of(links, link).limited().isEmpty();
    }

    /** Whether the link has withheld the ACL from its resources, because the source has revoked it. */
    public Predicate<AclBinding> withheld() {
        Set<String> withheld =
                AclLedger.of(context.store().current(), link.name()).withheld();
        return acl -> withheld.contains(AclScopes.fingerprint(acl));
    }

    /** All ACLs of this cluster. From a lagging broker's, the link would conclude that what it has just created was revoked. */
    Set<AclBinding> present() {
        Calls.await(context.broker().metadata().controller().barrier());
        return Acls.in(context.broker().metadata().image());
    }

    Set<String> scopedByOtherLinks(Links links) {
        return others(links)
                .flatMap(other -> links.created(other.name(), AclScopes.SCOPED).stream())
                .collect(Collectors.toSet());
    }

    /** A further link to the same source must not restore what was revoked. */
    AclLedger ledger(Links links, Set<AclBinding> atSource, Set<AclBinding> present) {
        List<AclBinding> absent = AclPlan.only(atSource, acl -> Acls.isAllow(acl) && !present.contains(acl));
        AclLedger ledger = AclLedger.of(links, link.name());
        for (Link other : others(links).toList()) {
            if (other.sourceClusterId().equals(link.sourceClusterId())) {
                ledger = ledger.withRevocationsOf(AclLedger.of(links, other.name()), absent);
            }
        }
        return ledger;
    }

    private Stream<Link> others(Links links) {
        return links.all().stream().filter(other -> !other.name().equals(link.name()));
    }

    /** False if a link has changed since {@code seen}. Two links must not both leave an ACL to the other. */
    boolean store(Links seen, AclLedger next) {
        return store(seen, next, Set.of());
    }

    private boolean store(Links seen, AclLedger next, Set<String> released) {
        LinkStore.Change change = next.addTo(context.store().change(seen), seen.require(link.name()));
        // A finished migration needs the released ACLs, so other links must treat them as the operator's.
        others(seen).forEach(other -> {
            for (String kind : List.of(AclScopes.SCOPED, AclScopes.WITHHELD, AclScopes.CREATED)) {
                Set<String> remaining = new HashSet<>(seen.created(other.name(), kind));
                remaining.removeAll(released);
                change.putCreated(other, kind, remaining);
            }
        });
        return Calls.await(change.commit());
    }

    /** Records that both clusters have had the ACLs, so that a revocation before the next round holds. False if the link was deleted. */
    boolean confirm(List<AclBinding> created) {
        return update(seen -> store(seen, AclLedger.of(seen, link.name()).withSeen(created)));
    }

    private boolean update(Predicate<Links> attempt) {
        for (int i = 0; i < ATTEMPTS; i++) {
            Calls.await(context.broker().metadata().controller().barrier());
            Links seen = context.store().current();
            if (seen.link(link.name()).isEmpty()) {
                return false;
            }
            if (attempt.test(seen)) {
                return true;
            }
        }
        throw new FreshetException(ErrorKind.UNAVAILABLE, "The links are being changed concurrently; retry");
    }

    void delete(Admin local, Collection<AclBinding> acls) {
        if (!acls.isEmpty()) {
            Calls.await(local.deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                    .all());
            LOG.info("Link {} removed {} ACLs", link.name(), acls.size());
        }
    }

    /** The ALLOWs of the source for these topics that were revoked here. */
    public List<AclBinding> revoked(Collection<AclBinding> atSource, Collection<String> topics) {
        Set<AclBinding> present = present();
        AclScope scope = new AclScope(Set.copyOf(topics), link.selection().groups(), atSource);
        Set<String> seen = AclLedger.of(context.store().current(), link.name()).seen();
        return AclPlan.only(atSource, acl -> {
            List<AclBinding> copies = Acls.isAllow(acl) ? scope.narrow(acl) : List.of();
            return !copies.isEmpty()
                    && !present.contains(acl)
                    && (seen.contains(AclScopes.fingerprint(acl))
                            || !present.containsAll(AclLedger.among(copies, seen)));
        });
    }

    /** By each scoped or withheld ACL, the further resources that {@link #release} would apply it to. */
    public Map<AclBinding, List<String>> reach(Supplier<Set<String>> groups) {
        Set<AclBinding> limited = AclLedger.among(
                present(), AclLedger.of(context.store().current(), link.name()).limited());
        if (limited.isEmpty()) {
            return Map.of();
        }
        AclScopes scopes = new AclScopes(context.broker().metadata().links());
        Acls acls = new Acls(limited);
        Map<Set<String>, Map<AclBinding, Boolean>> applies = new HashMap<>();
        Map<AclBinding, List<String>> reach = new HashMap<>();
        resources(groups.get()).forEach(resource -> {
            Set<String> covering = scopes.linksOf(resource.resourceType(), resource.name());
            Map<AclBinding, Boolean> known = applies.computeIfAbsent(covering, _ -> new HashMap<>());
            acls.on(resource)
                    .filter(acl -> !known.computeIfAbsent(acl, _ -> isUnaffected(scopes, acl, covering)))
                    .forEach(acl ->
                            reach.computeIfAbsent(acl, _ -> new ArrayList<>()).add(resource.name()));
        });
        // Clients create groups themselves.
        limited.stream()
                .filter(acl -> acl.pattern().resourceType() == ResourceType.GROUP)
                .filter(withheld())
                .forEach(acl -> reach.putIfAbsent(acl, List.of("the selected groups that it matches")));
        return reach;
    }

    /** Whether {@link #release} leaves the ACL's effect on a resource of these links as it is. */
    private boolean isUnaffected(AclScopes scopes, AclBinding acl, Set<String> covering) {
        Set<String> withholding = scopes.linksWithholding(acl);
        return scopes.applies(acl, covering)
                || (withholding.contains(link.name())
                        && covering.stream()
                                .anyMatch(other -> !other.equals(link.name()) && withholding.contains(other)));
    }

    /** This cluster's topics, and the groups. */
    Stream<ResourcePattern> resources(Set<String> groups) {
        return Stream.concat(
                context.broker().metadata().image().topics().topicsByName().keySet().stream()
                        .filter(name -> !name.startsWith("__"))
                        .map(name -> Acls.literal(ResourceType.TOPIC, name)),
                groups.stream().map(name -> Acls.literal(ResourceType.GROUP, name)));
    }

    /** Makes the copies the operator's own ACLs. */
    public void release() {
        update(seen -> {
            AclLedger now = AclLedger.of(seen, link.name());
            Set<AclBinding> present = present();
            AclLedger next = now.ended(present);
            AclScopes scopes = new AclScopes(context.broker().metadata().links());
            List<AclBinding> released =
                    AclPlan.only(AclLedger.among(present, now.scoped()), acl -> !isOnlyForOthers(scopes, acl));
            return next.equals(now) || store(seen, next, AclLedger.fingerprints(released));
        });
    }

    /** A link also copies the DENYs of other links' resources. Those links go on following them. */
    private boolean isOnlyForOthers(AclScopes scopes, AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        Set<String> covering = scopes.linksOf(pattern.resourceType(), pattern.name());
        return Acls.prefixOf(pattern) == null
                && !covering.contains(link.name())
                && !Collections.disjoint(covering, scopes.linksOf(acl));
    }

    /** Deletes the scoped or narrowed copies that no other link needs. */
    public void discard(Admin local) {
        update(seen -> {
            AclLedger now = AclLedger.of(seen, link.name());
            boolean areScoped = areScoped();
            Set<String> copies = new HashSet<>(areScoped ? now.scoped() : now.created());
            others(seen).forEach(other -> {
                AclLedger theirs = AclLedger.of(seen, other.name());
                copies.removeAll(areScoped ? theirs.scoped() : theirs.seen());
            });
            new AclChange(List.of(), List.copyOf(AclLedger.among(present(), copies)))
                    .apply(_ -> {}, some -> delete(local, some));
            return now.limited().isEmpty() || store(seen, now.discarded());
        });
    }
}
