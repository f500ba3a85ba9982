// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.broker.api.AuditLog;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.cutover.Cutover;
import io.freshet.link.cutover.CutoverRequest;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.cutover.Gate;
import io.freshet.link.follow.CopiedAcls;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import io.freshet.protocol.Caller;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * Deletes a link, or some of its topics. The first commit stops the copying. Then the partial copies are deleted, and last the entries that
 * keep those copies from accepting writes. If it is interrupted, the same command completes it. It blocks.
 *
 * @param deletesTopics whether the user has agreed to the deletion of copies
 */
record LinkDeletion(
        LinkContext context, Cutover cutover, Caller caller, String name, boolean deletesTopics, Set<Gate> accepted) {
    private static final int MAX_LISTED = 10;

    LinkRequests.Changed deleteLink() {
        Links seen = LinkAdmin.latest(context);
        String clusterId = seen.link(name).map(Link::sourceClusterId).orElse("");
        if (seen.link(name).isPresent() || entries(seen).isEmpty()) {
            List<LinkedTopic> copies = gated(copies(entries(seen)));
            boolean discardsAcls = !copies.isEmpty()
                    && copies.size() == entries(seen).size()
                    && seen.link(name).filter(link -> link.selection().acls()).isPresent();
            if (discardsAcls || CopiedAcls.areLimited(seen, name)) {
                require(LinkAdmin.await(
                        "Ending the scope of the ACLs",
                        cutover.endScopes(new CutoverRequest(name, List.of(), 0, accepted, false))));
                seen = LinkAdmin.latest(context);
                if (CopiedAcls.areLimited(seen, name) || !entries(seen).containsAll(copies)) {
                    throw new FreshetException(ErrorKind.UNAVAILABLE, "The link has changed meanwhile; retry");
                }
            }
            LinkStore.Change change = context.store().change(seen).remove(seen.require(name));
            copies.forEach(topic -> change.put(detached(topic)));
            LinkAdmin.commit(change);
        }
        // The link may have added topics until now.
        seen = LinkAdmin.latest(context);
        List<String> deleted = discard(seen, entries(seen));
        return new LinkRequests.Changed(
                name,
                clusterId,
                "Deleted link " + name + (deleted.isEmpty() ? "" : " and its copies of " + list(deleted))
                        + ". The source was not changed.",
                deleted);
    }

    LinkRequests.Changed remove(Link.Selection less) {
        if (less.equals(Link.Selection.NONE)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Specify at least one of --topics, --groups, --acls and --quotas");
        }
        Links seen = LinkAdmin.latest(context);
        Link link = seen.require(name);
        if (seen.topicsOf(detachedName()).isEmpty()) {
            Selections.requirePatterns(link.selection(), less);
        }
        Link.Selection next = Selections.minus(link.selection(), less);
        Predicate<String> isDropped = Selections.dropped(less, next);
        LinkStore.Change change = context.store().change(seen).put(link.withSelection(next));
        gated(copies(dropped(seen, isDropped))).forEach(topic -> change.put(detached(topic)));
        LinkAdmin.commit(change);

        // The link may have added topics until that commit.
        seen = LinkAdmin.latest(context);
        List<LinkedTopic> late = copies(dropped(seen, isDropped)).stream()
                .filter(topic -> topic.link().equals(name))
                .toList();
        if (!late.isEmpty()) {
            LinkStore.Change more = context.store().change(seen);
            late.forEach(topic -> more.put(detached(topic)));
            LinkAdmin.commit(more);
            seen = context.store().current();
        }
        List<String> deleted = discard(seen, seen.topicsOf(detachedName()));
        return new LinkRequests.Changed(
                name,
                link.sourceClusterId(),
                "Link " + name + " now copies " + next.describe() + ". "
                        + (deleted.isEmpty() ? "No topic was deleted." : "Deleted the copies of " + list(deleted) + ".")
                        + " The source was not changed.",
                deleted);
    }

    /** Returns the copies if their gates pass or are accepted. Those that are detached have passed them before. */
    private List<LinkedTopic> gated(List<LinkedTopic> copies) {
        List<String> names = copies.stream()
                .filter(topic -> topic.link().equals(name))
                .map(LinkedTopic::name)
                .filter(topic -> context.broker().metadata().image().topics().getTopic(topic) != null)
                .toList();
        if (!names.isEmpty()) {
            require(LinkAdmin.await(
                    "Evaluating the gates",
                    cutover.checkDeletion(new CutoverRequest(name, names, 0, accepted, false))));
        }
        return copies;
    }

    private static void require(CutoverResult result) {
        if (!result.succeeded()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    result.gates().stream()
                            .flatMap(gate -> gate.findings().stream())
                            .collect(Collectors.joining(" ", "Nothing was deleted. ", " " + result.message())));
        }
    }

    private List<LinkedTopic> dropped(Links seen, Predicate<String> isDropped) {
        return entries(seen).stream()
                .filter(topic -> !topic.link().equals(name) || isDropped.test(topic.name()))
                .toList();
    }

    /** No link can have this name, so a topic that belongs to it is not copied, written, switched or created again. */
    private String detachedName() {
        return name + " (removed)";
    }

    /** Changing the entry also makes a concurrent switch fail. */
    private LinkedTopic detached(LinkedTopic topic) {
        return new LinkedTopic(
                topic.name(),
                detachedName(),
                topic.sourceTopicId(),
                Phase.COPYING,
                topic.epoch() + 1,
                context.broker().services().clock().wallMs(),
                context.broker().services().randomness().nextUuid().toString(),
                topic.hasWayBack());
    }

    private List<LinkedTopic> entries(Links seen) {
        return Stream.concat(seen.topicsOf(name).stream(), seen.topicsOf(detachedName()).stream())
                .toList();
    }

    /** Deletes the copies among the topics, then all their entries. Returns the names of the copies. */
    private List<String> discard(Links seen, List<LinkedTopic> topics) {
        List<String> deleted = copies(topics).stream().map(LinkedTopic::name).toList();
        deleted.forEach(this::deleteTopic);
        if (!topics.isEmpty()) {
            LinkStore.Change change = context.store().change(seen);
            topics.forEach(change::remove);
            LinkAdmin.commit(change);
        }
        return deleted;
    }

    /** Those of the topics that have to be deleted. Throws if any of the topics cannot leave the link. */
    private List<LinkedTopic> copies(List<LinkedTopic> topics) {
        reject(
                topics,
                topic -> topic.phase() != Phase.COPYING && topic.phase() != Phase.FINISHED,
                ErrorKind.INVALID,
                "are switched or being switched; run freshet link finish or return first");
        List<LinkedTopic> copies =
                topics.stream().filter(topic -> topic.phase() == Phase.COPYING).toList();
        reject(
                copies,
                topic -> !deletesTopics,
                ErrorKind.INVALID,
                "are still copies, which may be incomplete; run freshet link switch and finish to keep them, or add --delete-topics to delete them from this cluster");
        reject(
                copies,
                topic -> !context.broker().config().kafka().getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG),
                ErrorKind.INVALID,
                "cannot be deleted while delete.topic.enable is false");
        Predicate<String> mayDelete = context.broker().endpoints().permissions().topics(caller, AclOperation.DELETE);
        reject(
                copies,
                topic -> !mayDelete.test(topic.name()),
                ErrorKind.DENIED,
                "require the Delete permission; use kafka-acls.sh to grant it to " + caller.principal());
        return copies;
    }

    private void reject(List<LinkedTopic> topics, Predicate<LinkedTopic> isObstacle, ErrorKind kind, String reason) {
        List<String> names =
                topics.stream().filter(isObstacle).map(LinkedTopic::name).toList();
        if (!names.isEmpty()) {
            throw new FreshetException(
                    kind, "Cannot remove " + list(names) + " from link " + name + ": these topics " + reason);
        }
    }

    private void deleteTopic(String topicName) {
        TopicImage topic = context.broker().metadata().image().topics().getTopic(topicName);
        if (topic == null) {
            return;
        }
        ApiError error = LinkAdmin.await(
                        "Deleting topic " + topicName,
                        context.broker().metadata().controller().deleteTopics(List.of(topic.id())))
                .getOrDefault(topic.id(), ApiError.NONE);
        if (error.isFailure() && error.error() != Errors.UNKNOWN_TOPIC_ID) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Failed to delete topic " + topicName + ": " + error.messageWithFallback() + "; retry the command");
        }
        AuditLog.changed(caller, "deleted topic " + topicName + " with id " + topic.id());
        LinkAdmin.await(
                "Deleting topic " + topicName, context.broker().metadata().closed(List.of(topic.id())));
    }

    private static String list(List<String> names) {
        return names.size() <= MAX_LISTED
                ? String.join(", ", names)
                : list(names.subList(0, MAX_LISTED)) + " and " + (names.size() - MAX_LISTED) + " more";
    }
}
