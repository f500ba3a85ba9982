// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.command.client.BrokerCommands;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cutover.CutoverResult;
import io.freshet.link.cutover.Gate;
import io.freshet.link.state.Link;
import io.freshet.link.state.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Sends the commands of {@code freshet link} for one link, and knows the phases that {@code status} last showed. */
final class Operator {
    private static final String WIDER_ACLS = "When the migration ends";

    /** The only findings that are accepted. The groups may move in any order, and the job has processed what it purges. The model allows for wider ACLs. */
    private static final Pattern HARMLESS =
            Pattern.compile("^Group .* also reads |-repartition.* before they were copied|^" + WIDER_ACLS);

    private final ClusterPair clusters;
    private final String link;
    private final long bytesPerSecond;
    private final BrokerCommands commands;
    private final Map<String, Phase> phases = new ConcurrentHashMap<>();
    private final Set<String> groups = new HashSet<>();
    private final AclModel acls;
    private List<String> linked = List.of();
    private boolean hasAcceptedWiderAcls;

    Operator(ClusterPair clusters, String link, long bytesPerSecond, AclModel acls) {
        this.acls = acls;
        this.clusters = clusters;
        this.link = link;
        this.bytesPerSecond = bytesPerSecond;
        commands = new BrokerCommands(Map.of("bootstrap.servers", clusters.freshet.bootstrap()));
    }

    boolean isThrottled() {
        return bytesPerSecond > 0;
    }

    boolean is(String topic, Phase phase) {
        return phases.get(topic) == phase;
    }

    /** The cluster that assigns the topic's offsets. */
    Side owner(String topic) {
        return is(topic, Phase.SWITCHED) || is(topic, Phase.FINISHED) ? clusters.freshet : clusters.source;
    }

    /** Whether the cluster receives the topic's records. */
    boolean serves(Side side, String topic) {
        return side.equals(clusters.freshet) ? phases.containsKey(topic) : !is(topic, Phase.FINISHED);
    }

    List<String> linked(List<String> topics) {
        return topics.stream().filter(linked::contains).toList();
    }

    AclModel.Selection selection() {
        return new AclModel.Selection(
                linked.stream().collect(Collectors.toMap(topic -> topic, topic -> requireNonNull(phases.get(topic)))),
                Set.copyOf(groups));
    }

    /** Whether the last command first failed because copied ACLs would apply to more. */
    boolean hasAcceptedWiderAcls() {
        return hasAcceptedWiderAcls;
    }

    void create() {
        change("create", new LinkRequests.Connect(link, clusters.source.bootstrap(), null, bytesPerSecond));
    }

    void select(List<String> topics, List<String> groups) {
        change("add", new LinkRequests.Add(link, new Link.Selection(topics, groups, true, false)));
        this.groups.addAll(groups);
    }

    /** Does not wait for records or offsets. */
    void awaitListed(List<String> topics) {
        Side.eventually("status lists " + topics, () -> {
            readPhases();
            assertThat(linked).containsAll(topics);
            assertThat(clusters.freshet.shows(Side.APP, topics))
                    .as("the application has access")
                    .isTrue();
        });
    }

    /** Runs {@code check}, {@code switch}, {@code return} or {@code finish}. */
    void move(String command, List<String> topics) throws Rejection {
        Map<String, Phase> expected = new HashMap<>(phases);
        CutoverResult result = move(command, topics, Set.of());
        hasAcceptedWiderAcls = findings(result).stream().anyMatch(finding -> finding.startsWith(WIDER_ACLS));
        if (!result.succeeded()
                && !findings(result).isEmpty()
                && findings(result).stream().allMatch(this::isHarmless)) {
            result = move(
                    command,
                    topics,
                    result.gates().stream()
                            .filter(gate -> !gate.findings().isEmpty())
                            .map(gate -> Gate.parse(gate.gate()))
                            .collect(Collectors.toSet()));
        }
        readPhases();
        if (result.succeeded() || result.message().startsWith("The topics are returned")) {
            for (String topic : topics) {
                switch (command) {
                    case "switch" -> expected.replace(topic, Phase.COPYING, Phase.SWITCHED);
                    case "return" -> expected.put(topic, Phase.COPYING);
                    case "finish" -> expected.put(topic, Phase.FINISHED);
                    default -> {}
                }
            }
        }
        assertThat(phases).as("the phases after %s", result).isEqualTo(expected);
        if (!result.succeeded()) {
            throw new Rejection(result.message() + " " + String.join(" ", findings(result)));
        }
    }

    private boolean isHarmless(String finding) {
        return HARMLESS.matcher(finding).find() || (finding.startsWith("A DENY here rejects") && hasOwnDeny());
    }

    private boolean hasOwnDeny() {
        return acls.here.stream().anyMatch(acl -> !AclModel.isAllow(acl) && !acls.atSource.contains(acl));
    }

    private CutoverResult move(String command, List<String> topics, Set<Gate> accepted) throws Rejection {
        return send(command, new LinkRequests.Move(link, topics, 0, accepted, false, true), CutoverResult.class);
    }

    private static List<String> findings(CutoverResult result) {
        return result.gates().stream().flatMap(gate -> gate.findings().stream()).toList();
    }

    /** Returns the copies that were deleted. */
    List<String> delete(boolean deletesTopics) throws Rejection {
        List<String> deleted;
        try {
            hasAcceptedWiderAcls = false;
            deleted = delete(deletesTopics, Set.of());
        } catch (Rejection e) {
            hasAcceptedWiderAcls = e.toString().contains(WIDER_ACLS);
            if (!hasAcceptedWiderAcls) {
                throw e;
            }
            deleted = delete(deletesTopics, Set.of(Gate.ACCESS));
        }
        assertThat(deleted).as("deleted topics").allMatch(topic -> deletesTopics && is(topic, Phase.COPYING));
        deleted.forEach(phases::remove);
        assertThat(phases.values()).as("the phases of the other topics").allMatch(Phase.FINISHED::equals);
        linked = List.of();
        groups.clear();
        acls.deleteLink();
        return deleted;
    }

    private List<String> delete(boolean deletesTopics, Set<Gate> accepted) throws Rejection {
        return send("delete", new LinkRequests.Delete(link, deletesTopics, accepted), LinkRequests.Changed.class)
                .topics();
    }

    private void readPhases() {
        Side.eventually("status", () -> {
            var topics = send("status", new LinkRequests.Status(link, List.of()), LinkReport.All.class)
                    .links()
                    .get(0)
                    .topics();
            assertThat(topics).noneMatch(topic -> topic.phase() == Phase.SWITCHING || topic.phase() == Phase.RETURNING);
            topics.forEach(topic -> phases.put(topic.name(), topic.phase()));
            linked = topics.stream().map(LinkReport.Topic::name).toList();
        });
    }

    private void change(String command, Object request) {
        Side.eventually(command, () -> send(command, request, LinkRequests.Changed.class));
    }

    private <T> T send(String command, Object request, Class<T> resultType) throws Rejection {
        try {
            return commands.run(LinkRequests.encode(command, request), resultType);
        } catch (FreshetException e) {
            if (Set.of(ErrorKind.INDETERMINATE, ErrorKind.INTERNAL, ErrorKind.CORRUPT)
                    .contains(e.kind())) {
                throw e;
            }
            throw new Rejection(e.getMessage());
        }
    }
}
