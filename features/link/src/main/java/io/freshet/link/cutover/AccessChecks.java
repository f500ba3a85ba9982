// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.link.access.AclCommands;
import io.freshet.link.access.Acls;
import io.freshet.link.access.Fence;
import io.freshet.link.access.Listeners;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.AclComparison;
import io.freshet.link.follow.CopiedAcls;
import io.freshet.link.follow.FollowStatus;
import io.freshet.link.follow.FollowStatus.Subject;
import io.freshet.link.follow.FollowStatuses;
import io.freshet.link.follow.GroupSync;
import io.freshet.link.follow.NarrowedAcls;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/** The findings of the gate {@code access}: who may use the source, but would be locked out of this cluster. It blocks. */
record AccessChecks(LinkContext context, Link link, SourceReader source) {
    static final String CORRECT_OR_ACCEPT =
            " This cluster may still grant what the source has revoked. Correct that, or compare the ACLs and add --accept access.";

    private static final String USER = "User:";

    List<String> findings(List<String> topics) {
        // First, so that the comparison includes the ACLs of this round.
        List<String> found = new ArrayList<>(followerProblems());
        await(
                "reading this cluster's ACLs",
                context.broker().metadata().controller().barrier());
        Optional<AuthorizerSettings> authorizer = context.broker().config().authorizer();
        if (context.sources().settings(link).usesIam()) {
            found.add(
                    "The source authorizes clients with IAM policies, which cannot be compared. Give those clients credentials"
                            + " and ACLs here, then add --accept access.");
        }

        // The link's own user does not move.
        String own = USER + context.sources().settings(link).values().getOrDefault(SourceSettings.USERNAME, "");
        Set<AclBinding> atSource =
                Fence.ofClients(source.acls(), context.sources().settings(link).likelyPrincipal());
        CopiedAcls copied = new CopiedAcls(context, link);
        copied.revoked(atSource, topics).forEach(atSource::remove);
        AclComparison comparison = new AclComparison(
                topics,
                link.selection().groups(),
                groups(),
                atSource,
                Acls.in(context.broker().metadata().image()).stream()
                        .filter(copied.withheld().negate())
                        .toList(),
                AclComparison.copiedBy(link, context.store().current()));
        Listeners listeners = new Listeners(context.broker().config());
        boolean staysAnonymous =
                !context.sources().authenticates(link) && !listeners.anonymous().isEmpty();
        if (authorizer.flatMap(AuthorizerSettings::plugin).isPresent()) {
            found.add(
                    "This cluster's authorizer is a plugin, whose decisions cannot be compared. Make sure that it allows the source's clients, then add --accept access.");
        } else {
            authorizer.ifPresent(settings -> found.addAll(permissions(comparison, settings, staysAnonymous, own)));
        }
        if (comparison.principals().isEmpty() && listeners.anonymous().isEmpty()) {
            found.add("This cluster requires authentication, and the source has no ACLs that list its users."
                    + " Make sure that all clients have credentials here, then add --accept access.");
        }
        comparison.principals().stream()
                .filter(principal -> !principal.equals(own) && !canAuthenticate(principal, listeners))
                .forEach(
                        principal -> found.add(
                                principal + " has permissions from the source, but no SCRAM or PLAIN credentials here."
                                        + " Create them or run freshet link users. Add --accept access if it authenticates in another way or does not move."));
        return found;
    }

    /** After a return, the clients move back to a cluster that does not know what was revoked here. */
    List<String> revocations(List<String> topics) {
        if (!link.selection().acls()) {
            return List.of();
        }
        return AclCommands.of("--remove", new CopiedAcls(context, link).revoked(source.acls(), topics)).stream()
                .map(command ->
                        "A permission stays revoked here, but the source still grants it. To revoke it there too, run there: "
                                + command)
                .toList();
    }

    /** Why revocations at the source may be missing here. */
    static List<String> unfollowed(FollowStatus status, String advice) {
        return status.problems().stream()
                .filter(problem -> problem.subject() == Subject.ACL || problem.subject() == Subject.SOURCE)
                .map(problem -> MessageSummaries.of(problem.message()) + advice)
                .toList();
    }

    /** The findings for the end of a migration. Only narrowed copies need the source. */
    static List<String> beforeRelease(LinkContext context, Link link, GroupSync groups) {
        NarrowedAcls narrowed = groups.narrowedAcls(link);
        CopiedAcls copied = new CopiedAcls(context, link);
        Map<AclBinding, List<String>> reach =
                narrowed.exist() ? narrowed.reach() : copied.reach(() -> GroupSync.names(groups.local()));
        Predicate<AclBinding> isWithheld = copied.withheld();
        return reach.entrySet().stream()
                .map(wider -> widening(wider.getKey(), wider.getValue(), isWithheld.test(wider.getKey()))
                        + " If that is intended, add --accept access. Otherwise, "
                        + (narrowed.exist()
                                ? "run freshet link remove " + link + " --acls, which keeps its literal copies."
                                : "add the ACLs that should replace it, and run: "
                                        + AclCommands.of("--remove", List.of(wider.getKey()))
                                                .getFirst()))
                .sorted()
                .toList();
    }

    private static String widening(AclBinding acl, List<String> resources, boolean isWithheld) {
        String names = MessageSummaries.list(resources);
        return isWithheld
                ? "When the migration ends, an ALLOW of %s that the source has revoked applies to %s again, because this cluster also grants it."
                        .formatted(acl.entry().principal(), names)
                : "When the migration ends, a copied %s of %s also applies to %s, which the link does not copy."
                        .formatted(acl.entry().permissionType(), acl.entry().principal(), names);
    }

    private List<String> followerProblems() {
        if (!link.selection().acls() && !link.selection().quotas()) {
            return List.of();
        }
        FollowStatus status = await("copying ACLs and quotas", new FollowStatuses(context).refresh(link.name()));
        Stream<String> problems = status.problems().stream()
                .filter(problem -> problem.subject() == Subject.ACL || problem.subject() == Subject.QUOTA)
                .map(problem -> MessageSummaries.of(problem.message())
                        + (problem.subject() == Subject.ACL
                                ? " Copying needs an authorizer in both clusters, and Describe on the source cluster."
                                        + " To manage ACLs yourself, run freshet link remove " + link + " --acls."
                                : " Copying needs DescribeConfigs on the source cluster."
                                        + " To manage quotas yourself, run freshet link remove " + link
                                        + " --quotas."));
        return Stream.concat(problems, status.unappliedRevocations().stream()).toList();
    }

    private List<String> groups() {
        return link.selection().groups().isEmpty()
                ? List.of()
                : source
                        .get(
                                "listing the source's groups",
                                context.sources().admin(link).listGroups().all())
                        .stream()
                        .map(GroupListing::groupId)
                        .toList();
    }

    private List<String> permissions(
            AclComparison comparison, AuthorizerSettings authorizer, boolean staysAnonymous, String own) {
        List<String> found = new ArrayList<>();
        List<AclBinding> missing = comparison.missing(authorizer).stream()
                .filter(acl -> !acl.entry().principal().equals(own))
                .toList();
        if (!missing.isEmpty() && !link.selection().acls()) {
            found.add("The link does not copy ACLs. To copy those of topics and groups, run freshet link add " + link
                    + " --acls.");
        }
        AclCommands.of("--add", missing)
                .forEach(command -> found.add("A permission of the source is missing here. Run: " + command));
        AclCommands.of("--remove", comparison.blocking(authorizer))
                .forEach(command -> found.add("A DENY here rejects what the source allows. Run: " + command));
        String anyone = staysAnonymous ? Acls.ANONYMOUS : Acls.EVERYONE;
        List<ResourcePattern> unknown = comparison.unknown(authorizer, anyone);
        if (!unknown.isEmpty()) {
            found.add(
                    "No ACL of the source shows who uses " + names(unknown)
                            + ", and this cluster restricts access. Grant their clients access with kafka-acls.sh, then add --accept access.");
        }
        return found;
    }

    private static String names(List<ResourcePattern> resources) {
        return MessageSummaries.list(resources.stream()
                .map(resource -> SecurityUtils.resourceTypeName(resource.resourceType()) + ":" + resource.name())
                .toList());
    }

    /** Certificates and tokens are issued elsewhere, so their users cannot be verified. */
    private boolean canAuthenticate(String principal, Listeners listeners) {
        if (principal.equals(Acls.ANONYMOUS)) {
            return !listeners.anonymous().isEmpty();
        }
        String user = principal.startsWith(USER) ? principal.substring(USER.length()) : "";
        return principal.equals(Acls.EVERYONE)
                || listeners.hasPlainUser(user)
                || context.broker().metadata().image().scram().mechanisms().values().stream()
                        .anyMatch(users -> users.containsKey(user));
    }

    private <T> T await(String what, CompletableFuture<T> future) {
        return new Deadline(context.broker().services().clock(), 2 * ClusterReader.TIMEOUT_MS).await(what, future);
    }
}
