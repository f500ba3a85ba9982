// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.core.ThrowingRunnable;

/** Grants and revokes the permissions of guests in both clusters, and compares what each cluster lets them do with the model. */
final class GuestSteps {
    private static final List<AclOperation> OPERATIONS =
            List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE);

    /** Its copy shows that the link has seen all earlier changes. */
    private static final String CANARY = "User:canary";

    private final Scenario scenario;
    private final AclModel model;
    private final List<ResourcePattern> patterns = new ArrayList<>();
    private final Map<Side, Access> verified = new HashMap<>();
    private int canaries;

    /** @param permissions in words, such as {@code guest READ s1-a} */
    private record Access(Set<AclBinding> acls, Set<String> permissions) {}

    GuestSteps(Scenario scenario) {
        this.scenario = scenario;
        model = scenario.acls;
        Stream.concat(scenario.topicNames().stream(), Stream.of(scenario.ownTopic, "*"))
                .forEach(name -> patterns.add(new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL)));
        Stream.concat(scenario.topicNames().stream(), Stream.of(scenario.prefix))
                .forEach(name -> patterns.add(new ResourcePattern(ResourceType.TOPIC, name, PatternType.PREFIXED)));
        Stream.concat(groups().stream(), Stream.of("*"))
                .forEach(name -> patterns.add(new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL)));
        patterns.add(new ResourcePattern(ResourceType.GROUP, scenario.prefix, PatternType.PREFIXED));
    }

    /** One of each selection that a link may have. */
    private List<String> groups() {
        return List.of(scenario.groups.getFirst().name, scenario.groups.getLast().name);
    }

    Set<AclBinding> acls(Side side) {
        return side.equals(scenario.source) ? model.atSource : model.here;
    }

    /** Sometimes it is one that the other cluster has. In Freshet, it may then exist already, as a copy. */
    void add(Side side) throws Exception {
        List<AclBinding> others =
                new ArrayList<>(acls(side.equals(scenario.source) ? scenario.freshet : scenario.source));
        boolean isHere = side.equals(scenario.freshet);
        others.removeAll(isHere ? Set.of() : acls(side));
        AclBinding acl =
                !others.isEmpty() && scenario.random.nextInt(isHere ? 2 : 4) == 0 ? scenario.pick(others) : any();
        if (!model.fences.contains(acl)) {
            acls(side).add(acl);
            if (isHere) {
                model.takeOver(acl);
            }
            scenario.note("  " + acl);
            side.admin().createAcls(List.of(acl)).all().get();
        }
    }

    void remove(Side side) throws Exception {
        List<AclBinding> contested = side.equals(scenario.source) ? model.ownInBoth() : List.of();
        AclBinding acl = scenario.pick((contested.isEmpty() || scenario.random.nextBoolean() ? acls(side) : contested)
                .stream().sorted(Comparator.comparing(AclBinding::toString)).toList());
        scenario.note("  " + acl);
        acls(side).remove(acl);
        side.admin().deleteAcls(List.of(acl.toFilter())).all().get();
    }

    /** All users get only Read, because they include the application. */
    private AclBinding any() {
        ResourcePattern pattern = scenario.pick(patterns);
        if (scenario.random.nextInt(10) == 0) {
            return new AclBinding(
                    pattern,
                    new AccessControlEntry(AclModel.EVERYONE, "*", AclOperation.READ, AclPermissionType.ALLOW));
        }
        AclOperation operation = scenario.pick(
                pattern.resourceType() == ResourceType.TOPIC
                        ? List.of(
                                AclOperation.READ,
                                AclOperation.READ,
                                AclOperation.WRITE,
                                AclOperation.WRITE,
                                AclOperation.DESCRIBE,
                                AclOperation.ALL)
                        : List.of(AclOperation.READ, AclOperation.DESCRIBE, AclOperation.ALL));
        return new AclBinding(
                pattern,
                new AccessControlEntry(
                        "User:" + scenario.pick(Side.GUESTS),
                        scenario.pick(List.of("*", "*", AclModel.HOST)),
                        operation,
                        scenario.random.nextInt(4) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW));
    }

    /** A cluster gets time only for a change that the model expects. */
    void verify() throws Exception {
        if (model.follow(scenario.operator.selection())) {
            awaitLink();
        }
        for (Side side : List.of(scenario.source, scenario.freshet)) {
            Access expected = expected(side);
            ThrowingRunnable check = () -> assertThat(actual(side))
                    .as("the ACLs and permissions in %s", side)
                    .isEqualTo(expected);
            if (expected.equals(verified.put(side, expected))) {
                assertThatCode(check::run).doesNotThrowAnyException();
            } else {
                Side.eventually("the permissions in " + side, check);
            }
        }
    }

    private void awaitLink() throws Exception {
        AclBinding canary = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, scenario.prefix + "canary-" + canaries++, PatternType.LITERAL),
                new AccessControlEntry(CANARY, "*", AclOperation.READ, AclPermissionType.DENY));
        scenario.source.admin().createAcls(List.of(canary)).all().get();
        Side.await("the link's next round")
                .until(() -> scenario.freshet
                        .admin()
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get()
                        .contains(canary));
    }

    private List<String> topics(Side side) {
        return side.equals(scenario.source)
                ? scenario.topicNames()
                : Stream.concat(scenario.topicsIn(side).stream().map(topic -> topic.name), Stream.of(scenario.ownTopic))
                        .toList();
    }

    private Access expected(Side side) {
        Set<String> permissions = new TreeSet<>();
        for (String user : Side.GUESTS) {
            for (String topic : topics(side)) {
                OPERATIONS.stream()
                        // A cluster lists the operations only for a user who may describe the topic.
                        .filter(operation -> may(side, user, AclOperation.DESCRIBE, ResourceType.TOPIC, topic)
                                && may(side, user, operation, ResourceType.TOPIC, topic))
                        .forEach(operation -> permissions.add(user + " " + operation + " " + topic));
            }
            groups().stream()
                    .filter(group -> may(side, user, AclOperation.DESCRIBE, ResourceType.GROUP, group))
                    .forEach(group -> permissions.add(user + " DESCRIBE " + group));
        }
        Set<AclBinding> acls = new HashSet<>(acls(side));
        acls.addAll(side.equals(scenario.source) ? model.fences : Set.of());
        return new Access(acls, permissions);
    }

    private boolean may(Side side, String user, AclOperation operation, ResourceType type, String name) {
        return side.equals(scenario.source)
                ? model.mayAtSource(user, operation, type, name)
                : model.mayHere(user, operation, type, name);
    }

    private Access actual(Side side) throws Exception {
        Set<String> permissions = new TreeSet<>();
        for (String user : Side.GUESTS) {
            Admin client = scenario.clusters.client(side, user);
            var topics = client.describeTopics(
                            topics(side), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                    .topicNameValues();
            for (var topic : topics.entrySet()) {
                if (isAuthorized(topic.getValue())) {
                    topic.getValue().get().authorizedOperations().stream()
                            .filter(OPERATIONS::contains)
                            .forEach(operation -> permissions.add(user + " " + operation + " " + topic.getKey()));
                }
            }
            for (var group :
                    client.describeConsumerGroups(groups()).describedGroups().entrySet()) {
                if (isAuthorized(group.getValue())) {
                    permissions.add(user + " DESCRIBE " + group.getKey());
                }
            }
        }
        Set<AclBinding> acls = new HashSet<>(
                side.admin().describeAcls(AclBindingFilter.ANY).values().get());
        acls.removeIf(acl -> !acl.entry().principal().equals(AclModel.EVERYONE)
                && !Side.GUESTS.contains(acl.entry().principal().substring("User:".length())));
        return new Access(acls, permissions);
    }

    private static boolean isAuthorized(Future<?> response) throws Exception {
        try {
            response.get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException || e.getCause() instanceof GroupIdNotFoundException) {
                return e.getCause() instanceof GroupIdNotFoundException;
            }
            throw e;
        }
    }
}
