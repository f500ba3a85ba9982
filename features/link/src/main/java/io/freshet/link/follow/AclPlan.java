// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.access.Acls;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Phase;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Merges the changes of the source's ACLs into this cluster's. What the source has added is created, and what it has removed is deleted.
 * What was removed here stays removed, until the source removes it and adds it again. Used once.
 */
final class AclPlan {
    static final int MAX_ACLS = 10_000;

    private final Set<AclBinding> atSource;
    private final Set<AclBinding> present;
    private final AclScope scope;
    private final TreeSet<String> finished = new TreeSet<>();
    private final TreeSet<String> unfinished = new TreeSet<>();
    private final Set<String> copying = new HashSet<>();
    private final Set<AclBinding> wanted = new HashSet<>();
    private final Set<String> narrowed = new HashSet<>();
    private final boolean scopes;
    private final boolean isOfEarlierRelease;
    private final AclLedger before;
    private final Set<AclBinding> own;
    private final Set<AclBinding> seen;
    private final Acls forms;
    private final Set<AclBinding> needed;

    /** The fingerprints of what other links have scoped. An ACL that several links copy stays until the last one removes it. */
    private final Set<String> others;

    /**
     * @param atSource without fences, and without the ACLs of the link's user
     * @param scopes whether the authorizer can limit ACLs to the link's resources. Otherwise they are narrowed
     */
    AclPlan(
            List<LinkedTopic> topics,
            List<String> groups,
            Set<AclBinding> atSource,
            Set<AclBinding> present,
            AclLedger ledger,
            Set<String> others,
            boolean scopes) {
        this.atSource = atSource;
        this.present = present;
        this.others = others;
        this.scopes = scopes;
        for (LinkedTopic topic : topics) {
            (topic.phase() == Phase.FINISHED ? finished : unfinished).add(topic.name());
            if (topic.phase().isCopied()) {
                copying.add(topic.name());
            }
        }
        scope = new AclScope(
                topics.stream().map(LinkedTopic::name).collect(Collectors.toSet()),
                topics.isEmpty() ? List.of() : groups,
                atSource);
        isOfEarlierRelease = ledger.isOfEarlierRelease();
        before = isOfEarlierRelease ? converted(ledger) : ledger;
        for (AclBinding acl : atSource) {
            List<AclBinding> copies = copiesOf(acl);
            wanted.addAll(copies);
            if (!copies.isEmpty() && !copies.contains(acl)) {
                narrowed.add(AclLedger.narrowed(acl));
            }
            if (wanted.size() > MAX_ACLS) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "a link copies at most " + MAX_ACLS + "; create them with Kafka's tools instead");
            }
        }
        Set<AclBinding> known =
                Stream.of(wanted, present, atSource).flatMap(Set::stream).collect(Collectors.toSet());
        own = AclLedger.among(known, before.created());
        seen = AclLedger.among(known, before.seen());
        forms = new Acls(wanted);
        needed = findNeededDenials();
    }

    private Set<AclBinding> findNeededDenials() {
        List<AclBinding> lifted = only(
                own,
                acl -> !Acls.isAllow(acl)
                        && present.contains(acl)
                        && !wanted.contains(acl)
                        && Acls.prefixOf(acl.pattern()) == null
                        && !scope.narrow(acl).isEmpty()
                        && !isReplaced(acl));
        if (lifted.isEmpty()) {
            return Set.of();
        }
        Set<AclBinding> withheld = stillWithheld();
        Acls onlyHere = new Acls(only(
                present,
                acl -> Stream.of(atSource, own, seen, withheld).noneMatch(acls -> acls.contains(acl))
                        && !isShared(acl)));
        return Set.copyOf(only(lifted, onlyHere::hasAllowBlockedBy));
    }

    /**
     * The literal DENYs that the source has removed, and that stay because they block an ALLOW that only this cluster has. The operator may
     * rely on them: {@code kafka-acls.sh --add} sends no request for an ACL that is listed.
     */
    Set<AclBinding> neededDenials() {
        return needed;
    }

    /** Release 0.5.0 took revocations at the source for fences, and followed nothing after a switch. These differences stay. */
    private AclLedger converted(AclLedger old) {
        Set<AclBinding> literal =
                atSource.stream().flatMap(acl -> scope.narrow(acl).stream()).collect(Collectors.toSet());
        Set<AclBinding> copies = AclLedger.among(present, old.created());
        Set<AclBinding> kept = new HashSet<>(copies);
        kept.removeAll(hasEnded() ? atSource : literal);
        copies.removeAll(kept);
        List<AclBinding> revoked =
                only(literal, acl -> !present.contains(acl) && (!Acls.isAllow(acl) || !wasFollowed(acl.pattern())));
        return new AclLedger(
                AclLedger.fingerprints(copies),
                Set.of(),
                Set.of(),
                AclLedger.fingerprints(revoked),
                AclLedger.fingerprints(kept));
    }

    private boolean wasFollowed(ResourcePattern resource) {
        return resource.resourceType() == ResourceType.TOPIC ? copying.contains(resource.name()) : !copying.isEmpty();
    }

    private boolean hasEnded() {
        return unfinished.isEmpty() && !finished.isEmpty();
    }

    /** An ACL stays narrowed if one of its copies was removed here, because its own form would restore that. */
    private List<AclBinding> copiesOf(AclBinding acl) {
        boolean wasNarrowed = isOfEarlierRelease || before.seen().contains(AclLedger.narrowed(acl));
        boolean keepsForm = scopes
                && (!wasNarrowed
                        || scope.narrow(acl).stream()
                                .noneMatch(copy -> !present.contains(copy)
                                        && before.seen().contains(AclScopes.fingerprint(copy))));
        return keepsForm ? only(List.of(acl), scope::selects) : scope.narrow(acl);
    }

    /** The source has no say over finished topics. */
    private boolean isFinal(AclBinding acl) {
        return hasEnded() || (AclScope.concerns(acl, finished) && !AclScope.concerns(acl, unfinished));
    }

    AclChange change() {
        if (hasEnded()) {
            return new AclChange(List.of(), List.of());
        }
        return new AclChange(
                only(
                        wanted,
                        acl -> !present.contains(acl)
                                && !seen.contains(acl)
                                && (!isFinal(acl) || scope.narrow(acl).stream().anyMatch(own::contains))),
                only(present, acl -> isObsolete(acl) && (!isFinal(acl) || isReplaced(acl)) && !isShared(acl)));
    }

    private boolean isReplaced(AclBinding acl) {
        return forms.on(acl.pattern()).anyMatch(form -> form.entry().equals(acl.entry()));
    }

    /** An ACL that an operator has created goes only if the source has revoked it, it allows nothing outside the link, and it is not withheld instead. */
    private boolean isObsolete(AclBinding acl) {
        return !wanted.contains(acl)
                && !needed.contains(acl)
                && (own.contains(acl)
                        || (isRevokedAtSource(acl)
                                && scope.narrow(acl).equals(List.of(acl))
                                && (!scopes || Acls.prefixOf(acl.pattern()) == null)));
    }

    private boolean isRevokedAtSource(AclBinding acl) {
        return seen.contains(acl) && Acls.isAllow(acl) && !atSource.contains(acl) && !wanted.contains(acl);
    }

    private boolean isShared(AclBinding acl) {
        return !others.isEmpty() && others.contains(AclScopes.fingerprint(acl));
    }

    /** Must be stored before {@code change} is applied. */
    AclLedger ledger(AclChange change) {
        Set<AclBinding> joined = AclLedger.among(
                only(wanted, acl -> present.contains(acl) && !seen.contains(acl) && !isFinal(acl)), others);
        List<AclBinding> left = only(own, acl -> isObsolete(acl) && !isFinal(acl) && isShared(acl));

        Set<AclBinding> created = new HashSet<>(only(own, acl -> present.contains(acl) || wanted.contains(acl)));
        Set<AclBinding> scoped = AclLedger.among(present, before.scoped());
        for (Set<AclBinding> acls : List.of(created, scoped)) {
            acls.addAll(joined);
            left.forEach(acls::remove);
        }
        created.addAll(change.missing());
        scoped.addAll(scopes ? change.missing() : List.of());

        Set<AclBinding> both = new HashSet<>(only(
                seen,
                acl -> present.contains(acl)
                        ? !own.contains(acl) && isRevokedAtSource(acl)
                        : wanted.contains(acl) || atSource.contains(acl)));
        both.addAll(only(wanted, present::contains));
        both.addAll(
                only(atSource, acl -> present.contains(acl) && scope.selects(acl))); // originals beside narrowed copies
        Set<AclBinding> withheld = stillWithheld();
        withheld.addAll(scopes ? only(grantedHere(), scope::selects) : List.of());
        both.removeAll(withheld); // so that an operator who adds one again has the last word
        Set<String> marked = AclLedger.fingerprints(both);
        marked.add(AclLedger.CURRENT);
        marked.addAll(narrowed);
        return new AclLedger(
                AclLedger.fingerprints(created),
                AclLedger.fingerprints(scoped),
                AclLedger.fingerprints(withheld),
                marked,
                AclLedger.fingerprints(kept()));
    }

    /** The source's ACLs that were removed here. */
    List<AclBinding> removedHere() {
        Predicate<AclBinding> isOnlyOfOthers =
                acl -> isShared(acl) && !before.scoped().contains(AclScopes.fingerprint(acl));
        return only(
                wanted,
                acl -> seen.contains(acl) && (!present.contains(acl) || isOnlyOfOthers.test(acl)) && !isFinal(acl));
    }

    /** The ALLOWs that the source has revoked, and that stay because an operator or a finished migration needs them for other resources. */
    Set<AclBinding> grantedHere() {
        Set<AclBinding> granted = stillWithheld();
        granted.addAll(only(present, acl -> isRevokedAtSource(acl) && !isObsolete(acl) && !isFinal(acl)));
        return granted;
    }

    private Set<AclBinding> stillWithheld() {
        Set<AclBinding> withheld = AclLedger.among(present, before.withheld());
        withheld.removeIf(acl -> atSource.contains(acl) || !scope.selects(acl));
        return withheld;
    }

    /** See {@link AclLedger#kept}. */
    Set<AclBinding> kept() {
        return AclLedger.among(present, before.kept());
    }

    static List<AclBinding> only(Collection<AclBinding> acls, Predicate<AclBinding> condition) {
        return acls.stream().filter(condition).toList();
    }
}
