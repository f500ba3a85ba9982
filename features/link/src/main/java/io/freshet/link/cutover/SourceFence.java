// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.access.AclCommands;
import io.freshet.link.access.Acls;
import io.freshet.link.access.Fence;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.ResourceType;

/** Establishes who can still write to topics at the source, and fences them. It blocks. */
record SourceFence(LinkContext context, Link link, SourceReader source) {
    private static final String MOVE =
            " Make sure that no producer is left there, because its records would not be copied after the switch.";

    /** The findings of the gate {@code fence}. */
    List<String> findings(List<String> topics, boolean fences) {
        Collection<AclBinding> acls = acls();
        Map<String, Set<String>> writers = writers(acls, topics);
        List<String> found = new ArrayList<>();
        for (String principal : shared()) {
            Set<String> open = writers.remove(principal);
            if (open != null) {
                found.add(
                        principal + " can still write to " + MessageSummaries.list(open)
                                + " at the source, and a fence would also reject the link."
                                + " Grant Write to named principals instead, or stop all producers there and add --accept fence.");
            }
        }
        if (writers.isEmpty()) {
            return found;
        }
        String names = MessageSummaries.list(writers.keySet());
        if (context.sources().authenticates(link) && own(acls).isEmpty()) {
            found.add("These principals can still write to the source, and one may be the link's user: " + names
                    + ". To identify it, grant it Write on the transactional IDs with the prefix " + Fence.FEED_PREFIX
                    + " there.");
        } else if (!fences || !source.may(AclOperation.ALTER)) {
            found.add(
                    "These principals can still write to the source, where their records would be lost after the switch: "
                            + names + ". Run the following commands there, or " + (fences ? "" : "add --fence and ")
                            + "grant the link's user Alter on the source cluster.");
            found.addAll(AclCommands.ofFence("--add", writers));
        }
        return found;
    }

    /** Where the source's ACLs do not show who can write. */
    List<String> warnings(List<String> topics) {
        Acls acls = new Acls(acls());
        List<String> unknown = topics.stream()
                .filter(topic -> acls.on(Acls.literal(ResourceType.TOPIC, topic))
                        .findAny()
                        .isEmpty())
                .toList();
        return unknown.isEmpty()
                ? List.of()
                : List.of("No ACL that the link can read shows who may write to " + MessageSummaries.list(unknown)
                        + " at the source, so it cannot be fenced." + MOVE);
    }

    /** Returns when the source reports the fence. Leaves none if it would reject the link. */
    List<String> apply(List<String> topics) {
        Map<String, Set<String>> writers = writers(acls(), topics);
        writers.keySet().removeAll(shared());
        if (writers.isEmpty()) {
            return List.of();
        }
        List<AclBinding> fence = Fence.of(writers);
        source.get("fencing the source", admin().createAcls(fence).all());
        new Deadline(context.broker().services().clock(), ClusterReader.TIMEOUT_MS)
                .poll(
                        "waiting for the fence",
                        () -> Set.copyOf(source.acls()).containsAll(fence)
                                ? List.of()
                                : List.of("the source does not list it yet"));
        if (!LiveChecks.denied(source.topics(topics), AclOperation.WRITE).isEmpty()) {
            remove(writers);
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The link's user could not write to the fenced source, so the fence was lifted."
                            + " Grant it Write on the topics, and on the transactional IDs with the prefix "
                            + Fence.FEED_PREFIX);
        }
        return List.of("The source now rejects the writes of " + MessageSummaries.list(writers.keySet())
                + " to these topics. freshet link return lifts that fence.");
    }

    /** Returns what the operator must do if the link may not. */
    List<String> lift(List<String> topics) {
        Map<String, Set<String>> fenced = Fence.in(acls(), Set.copyOf(topics)::contains);
        if (fenced.isEmpty()) {
            return List.of();
        }
        if (source.may(AclOperation.ALTER)) {
            remove(fenced);
            return List.of();
        }
        return AclCommands.ofFence("--remove", fenced).stream()
                .map(command -> "The source is still fenced. Before the producers move back, run there: " + command)
                .toList();
    }

    /** A DENY without its marker would be copied, so the markers go last. */
    private void remove(Map<String, Set<String>> fenced) {
        source.get(
                "lifting the fence",
                admin().deleteAcls(Fence.of(fenced).reversed().stream()
                                .map(AclBinding::toFilter)
                                .toList())
                        .all());
    }

    private Map<String, Set<String>> writers(Collection<AclBinding> acls, List<String> topics) {
        return Fence.writers(acls, topics, own(acls));
    }

    private Set<String> own(Collection<AclBinding> acls) {
        return Fence.principalsOfLink(acls, context.sources().settings(link).likelyPrincipal());
    }

    /** The principals that include the link. */
    private List<String> shared() {
        return context.sources().authenticates(link) ? List.of(Acls.EVERYONE) : List.of(Acls.EVERYONE, Acls.ANONYMOUS);
    }

    private Collection<AclBinding> acls() {
        try {
            return source.acls();
        } catch (FreshetException e) {
            if (e.getCause() instanceof AuthorizationException || e.getCause() instanceof UnsupportedVersionException) {
                return List.of();
            }
            throw e;
        }
    }

    private Admin admin() {
        return context.sources().admin(link);
    }
}
