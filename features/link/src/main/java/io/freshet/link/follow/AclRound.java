// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.access.AclCommands;
import io.freshet.link.access.Acls;
import io.freshet.link.access.Fence;
import io.freshet.link.access.OpenAccess;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.FollowStatus.Subject;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round of following the source's ACLs, until the link's topics are finished. It blocks. */
record AclRound(LinkContext context, Clusters clusters, Link link, Findings findings) {
    private static final Logger LOG = LoggerFactory.getLogger(AclRound.class);
    private static final int MAX_LISTED = 10;

    void run(Admin source) {
        Links seen = context.store().current();
        run(source, seen, seen.topicsOf(link.name()), new CopiedAcls(context, link).areScoped());
    }

    /** Replaces narrowed copies by their originals, after the last topic is finished. False after a concurrent change. */
    boolean widen(Admin source) {
        Links seen = context.store().current();
        return run(source, seen, beforeLastFinish(seen.topicsOf(link.name())), true);
    }

    /** What {@link #widen} would create. */
    List<AclBinding> originals(Admin source) {
        Links seen = context.store().current();
        return plan(describe(source), seen, beforeLastFinish(seen.topicsOf(link.name())), true)
                .change()
                .missing();
    }

    private static List<LinkedTopic> beforeLastFinish(List<LinkedTopic> topics) {
        if (topics.stream().anyMatch(topic -> topic.phase() != Phase.FINISHED)) {
            return topics;
        }
        long lastMs = topics.stream().mapToLong(LinkedTopic::sinceMs).max().orElse(0);
        return topics.stream()
                .map(topic -> topic.sinceMs() == lastMs ? topic.next(Phase.SWITCHED, lastMs, "") : topic)
                .toList();
    }

    private static Collection<AclBinding> describe(Admin source) {
        try {
            return Calls.await(
                    source.describeAcls(AclBindingFilter.ANY, new DescribeAclsOptions().timeoutMs(Calls.TIMEOUT_MS))
                            .values());
        } catch (FreshetException e) {
            if (e.getCause() instanceof ClusterAuthorizationException) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "the link's user needs Describe on the source cluster; grant it there",
                        e);
            }
            throw e;
        }
    }

    private AclPlan plan(Collection<AclBinding> atSource, Links seen, List<LinkedTopic> topics, boolean keepsForms) {
        CopiedAcls copied = new CopiedAcls(context, link);
        Set<AclBinding> ofClients =
                Fence.ofClients(atSource, context.sources().settings(link).likelyPrincipal());
        Set<AclBinding> present = copied.present();
        return new AclPlan(
                topics,
                link.selection().groups(),
                ofClients,
                present,
                copied.ledger(seen, ofClients, present),
                copied.scopedByOtherLinks(seen),
                keepsForms);
    }

    private boolean run(Admin source, Links seen, List<LinkedTopic> topics, boolean keepsForms) {
        AclLedger before = AclLedger.of(seen, link.name());
        boolean hasEnded = !topics.isEmpty() && topics.stream().allMatch(topic -> topic.phase() == Phase.FINISHED);
        if (topics.isEmpty() && before.created().isEmpty() && before.withheld().isEmpty()) {
            return true;
        }
        if (hasEnded && !before.isOfEarlierRelease()) {
            noteKept(AclLedger.among(Acls.in(context.broker().metadata().image()), before.kept()));
            return true;
        }
        Collection<AclBinding> all = describe(source);
        String principal = context.sources().settings(link).likelyPrincipal();
        CopiedAcls copied = new CopiedAcls(context, link);
        AclPlan plan = plan(all, seen, topics, keepsForms);
        AclChange planned = plan.change();
        AclChange change = new AclChange(withoutOpenAccess(planned.missing()), planned.revoked());
        AclLedger next = plan.ledger(change);
        report(plan, next);
        noteWriters(Fence.writers(
                all,
                topics.stream()
                        .filter(topic -> topic.phase().isFed() && topic.hasWayBack())
                        .map(LinkedTopic::name)
                        .toList(),
                Fence.principalsOfLink(all, principal)));
        boolean isStored =
                seen.link(link.name()).equals(Optional.of(link)) && (next.equals(before) || copied.store(seen, next));
        if (isStored) {
            apply(change, copied);
        }
        return isStored;
    }

    private void apply(AclChange change, CopiedAcls copied) {
        Admin local = clusters.local();
        change.apply(
                acls -> {
                    if (!acls.isEmpty()) {
                        Calls.await(local.createAcls(acls).all());
                        LOG.info("Link {} added {} ACLs", link.name(), acls.size());
                        if (!copied.confirm(acls)) {
                            copied.delete(local, acls); // without the link, they would apply to all topics
                        }
                    }
                },
                acls -> {
                    copied.delete(local, acls);
                    AclCommands.of("--add", AclPlan.only(acls, acl -> !Acls.isAllow(acl)))
                            .forEach(command -> LOG.warn(
                                    "Link {} removed a copied DENY. To restore it, run: {}", link.name(), command));
                });
    }

    /** At a source that requires authentication, {@code User:*} does not include anonymous clients. Here it may. */
    private List<AclBinding> withoutOpenAccess(List<AclBinding> missing) {
        OpenAccess access = OpenAccess.of(context.broker());
        if (link.allowsOpenAccess()
                || !context.sources().authenticates(link)
                || missing.stream().noneMatch(access::isOpenedBy)
                || access.warning().isPresent()) {
            return missing;
        }
        findings.problem(
                Subject.ACL,
                "",
                "ACLs that would let anonymous clients write to the source are not copied."
                        + " Require authentication on this cluster's listeners, or run freshet link update " + link
                        + " " + OpenAccess.OPTION);
        return AclPlan.only(missing, acl -> !access.isOpenedBy(acl));
    }

    private void report(AclPlan plan, AclLedger next) {
        List<AclBinding> removed = plan.removedHere();
        note(
                "A permission was revoked here, but the source still grants it, and has the same records. To revoke it there too, remove the ACL that grants it: ",
                "--remove",
                AclPlan.only(removed, Acls::isAllow));
        note(
                "A DENY of the source is not in effect here, because it was removed here or came during release 0.5.0. To apply it, run: ",
                "--add",
                AclPlan.only(removed, acl -> !Acls.isAllow(acl)));
        note(
                new CopiedAcls(context, link).areScoped()
                        ? "A permission that the source has revoked applies only outside the link until the migration ends, because"
                                + " this cluster or a finished link also grants it. To revoke it for all topics and groups, run: "
                        : FollowStatus.STILL_GRANTED + " To revoke it here too, for all topics and groups, run: ",
                "--remove",
                plan.grantedHere());
        note(
                "A DENY that the source has removed stays, because it blocks an ALLOW that only this cluster has. To grant that access, run: ",
                "--remove",
                plan.neededDenials());
        noteKept(plan.kept());
        if (!next.scoped().isEmpty()) {
            findings.note(
                    Subject.ACL,
                    "",
                    next.scoped().size()
                            + " copied ACLs apply only to the link's topics and groups until the last topic is finished."
                            + " Those of the cluster, of transactional IDs and of the link's user are not copied.");
            noteUncovered(next);
        }
    }

    /** Kafka's tools list a copy as they do any ACL. */
    private void noteUncovered(AclLedger next) {
        List<String> uncovered = new CopiedAcls(context, link)
                .reach(Set::of).keySet().stream()
                        .filter(acl -> next.scoped().contains(AclScopes.fingerprint(acl)))
                        .map(acl -> acl.entry().permissionType() + " "
                                + acl.entry().operation() + " of " + acl.entry().principal() + " on "
                                + (acl.pattern().patternType() == PatternType.PREFIXED ? "the prefix " : "")
                                + acl.pattern().name())
                        .sorted()
                        .toList();
        if (!uncovered.isEmpty()) {
            findings.note(
                    Subject.ACL,
                    "",
                    uncovered.size()
                            + " copies match topics outside the link, but do not apply to them yet. They include "
                            + String.join(", ", uncovered.subList(0, Math.min(uncovered.size(), MAX_LISTED)))
                            + ". To apply one now, add it yourself. If kafka-acls.sh says that it already exists, remove it first.");
        }
    }

    private void noteKept(Collection<AclBinding> kept) {
        note(
                "Release 0.5.0 has left a copy that the source does not have in this form, and that no revocation of another ACL removes."
                        + " Add the ACL that should replace it, if any, and run: ",
                "--remove",
                kept);
    }

    private void noteWriters(Map<String, Set<String>> writers) {
        writers.keySet().removeAll(Set.of(Acls.EVERYONE, Acls.ANONYMOUS));
        AclCommands.ofFence("--add", writers)
                .forEach(command -> findings.note(
                        Subject.ACL,
                        "",
                        "A principal can write to switched topics at the source, where its records would be lost. To fence it, run there: "
                                + command));
    }

    private void note(String text, String action, Collection<AclBinding> acls) {
        AclCommands.of(action, acls).forEach(command -> findings.note(Subject.ACL, "", text + command));
    }
}
