// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.link.access.AclCommands;
import io.freshet.link.access.Acls;
import io.freshet.link.follow.FollowStatus.Subject;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourceType;

/** Reports where the ACLs of the clusters differ on purpose, and what may be a fence from before the first copy. */
record AclNotes(Findings findings) {
    private static final int MAX_TOPICS = 5;

    void differences(AclPlan plan) {
        note(
                "An ACL that was removed at the source is kept here for clients that have moved. To remove it here too, run: ",
                "--remove",
                plan.kept());
        note(
                "A DENY of the source is not copied, because it would lock out clients that have moved. To apply it here too, run: ",
                "--add",
                plan.withheld());
    }

    /** @param own those of {@code present} that the link created */
    void earlyFences(Set<String> topics, Set<AclBinding> present, List<AclBinding> own, String linkPrincipal) {
        Acls here = new Acls(present);
        note(
                "A copied DENY rejects clients here. If it is meant to fence only the source, run: ",
                "--remove",
                AclPlan.possibleFences(topics, here, own));
        List<String> unwritable = topics.stream()
                .filter(topic -> here.on(Acls.literal(ResourceType.TOPIC, topic))
                        .noneMatch(acl -> Acls.allowsProducing(acl)
                                && !acl.entry().principal().equals(linkPrincipal)))
                .sorted()
                .toList();
        if (!unwritable.isEmpty()) {
            findings.note(
                    Subject.ACL,
                    "",
                    "No ACL allows a producer to write to " + unwritable.size()
                            + " of the topics. If the source was fenced before its ACLs were copied, grant Write here with kafka-acls.sh --add.");
            unwritable.stream()
                    .limit(MAX_TOPICS)
                    .forEach(topic -> findings.note(Subject.TOPIC, topic, "No ACL allows a producer to write."));
        }
    }

    private void note(String text, String action, List<AclBinding> acls) {
        AclCommands.of(action, acls).forEach(command -> findings.note(Subject.ACL, "", text + command));
    }
}
