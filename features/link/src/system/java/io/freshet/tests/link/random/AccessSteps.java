// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.access.Fence;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Changes the ACLs of topics at the source. Only the link grants permissions on topics in Freshet. */
final class AccessSteps {
    private final Scenario scenario;
    private final Set<Topic> fenced = new HashSet<>();
    private final Set<Topic> openToGuest = new HashSet<>();

    AccessSteps(Scenario scenario) {
        this.scenario = scenario;
    }

    void grantAll() throws Exception {
        for (Topic topic : scenario.topics) {
            scenario.source.permit(Side.APP, AclOperation.READ, resource(topic.name), true);
            scenario.source.permit(Side.APP, AclOperation.WRITE, resource(topic.name), true);
        }
        scenario.source.permit(
                Side.APP,
                AclOperation.ALL,
                new ResourcePattern(ResourceType.TOPIC, scenario.job.name, PatternType.PREFIXED),
                true);
        scenario.clusters.awaitMetadata();
    }

    boolean canFence(Topic topic) {
        return topic.producerSide().equals(scenario.freshet) && !fenced.contains(topic);
    }

    /** As the commands of the gate {@code fence} do. The moved producer must keep working. */
    void fence(Topic topic) throws Exception {
        scenario.source.admin().createAcls(fenceOf(List.of(topic.name))).all().get();
        fenced.add(topic);
    }

    void unfence(Topic topic) throws Exception {
        if (fenced.remove(topic)) {
            unfence(List.of(topic.name));
        }
    }

    void unfence(List<String> topics) throws Exception {
        scenario.source
                .admin()
                .deleteAcls(fenceOf(topics).reversed().stream()
                        .map(AclBinding::toFilter)
                        .toList())
                .all()
                .get();
        scenario.clusters.awaitMetadata();
    }

    private static List<AclBinding> fenceOf(List<String> topics) {
        return Fence.of(Map.of("User:" + Side.APP, Set.copyOf(topics)));
    }

    void toggleGuest(Topic topic) throws Exception {
        boolean isAllowed = !openToGuest.remove(topic) && openToGuest.add(topic);
        scenario.source.permit(Side.GUEST, AclOperation.READ, resource(topic.name), isAllowed);
        scenario.clusters.awaitMetadata();
    }

    /** After a switch, the guest is neither locked out nor let in. */
    void assertGuest(Topic topic) throws Exception {
        assertThat(scenario.freshet.shows(Side.GUEST, List.of(topic.name)))
                .as("the guest has access to %s", topic)
                .isEqualTo(openToGuest.contains(topic));
    }

    /** The deletion of a link leaves its ACLs to the operator. */
    void deleteAcls(Side side, List<String> topics) throws Exception {
        side.admin()
                .deleteAcls(topics.stream()
                        .map(topic -> new AclBindingFilter(resource(topic).toFilter(), AccessControlEntryFilter.ANY))
                        .toList())
                .all()
                .get();
    }

    private static ResourcePattern resource(String topic) {
        return new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
    }
}
