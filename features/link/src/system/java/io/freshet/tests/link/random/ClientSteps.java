// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link.random;

import io.freshet.link.state.Phase;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The actions of applications. They follow only the rules that a link cannot enforce: no client writes to the source after a switch or
 * starts to read there after a finish, and a group runs in one cluster at a time.
 */
final class ClientSteps {
    private final Scenario scenario;
    private final Operator operator;
    private final AccessSteps access;
    private Side jobSide;

    ClientSteps(Scenario scenario, AccessSteps access) {
        this.scenario = scenario;
        this.access = access;
        operator = scenario.operator;
        jobSide = scenario.source;
    }

    void write(Topic topic) throws Exception {
        topic.write(1 + scenario.random.nextInt(3));
        if (operator.serves(scenario.freshet, topic.name)) {
            topic.assertEnds(scenario.freshet);
        }
        if (operator.is(topic.name, Phase.COPYING)) {
            topic.assertEnds(scenario.source);
        }
    }

    /** Starts at offsets that the copy may not have yet. */
    void readOwnWrites(Topic topic) throws Exception {
        topic.write(10);
        Map<TopicPartition, Long> from = Map.copyOf(topic.ends);
        topic.write(1);
        topic.read(scenario.freshet, from);
    }

    void moveProducer(Topic topic) throws Exception {
        access.unfence(topic);
        topic.moveProducer(topic.producerSide().equals(scenario.source) ? scenario.freshet : scenario.source);
        scenario.note("  to " + topic.producerSide());
        write(topic);
    }

    void read(Group group) throws Exception {
        scenario.note("  " + group + " reads in " + group.side());
        List<Topic> topics = scenario.topicsIn(group.side());
        // Only a record reveals the position of a share consumer.
        if (group.type == GroupType.SHARE || scenario.random.nextBoolean()) {
            for (Topic topic : topics) {
                topic.write(2);
            }
        }
        try {
            group.read(topics);
        } catch (RuntimeException | AssertionError e) {
            scenario.note("  it has read to " + group.positions);
            for (Side side : List.of(scenario.source, scenario.freshet)) {
                scenario.note("  " + side + " has " + group.describe(side));
            }
            throw e;
        }
    }

    void move(Group group, Side side) throws Exception {
        group.moveTo(side);
        read(group);
    }

    void rewind(Group group) throws Exception {
        TopicPartition partition = scenario.pick(group.lastRead());
        long start = scenario.topics.stream()
                .mapToLong(topic -> topic.sourceStarts.getOrDefault(partition, 0L))
                .sum();
        long offset = scenario.random.nextLong(start, Math.max(start + 1, group.positions.of(partition)));
        scenario.note(
                "  " + partition + " from " + group.positions.of(partition) + " to " + offset + " in " + group.side());
        group.rewind(partition, offset);
    }

    Side jobSide() {
        return jobSide;
    }

    void runJob(Side side) throws Exception {
        scenario.note("  the job runs in " + side);
        jobSide = side;
        scenario.job.run(side);
    }

    /** Reconfigures the idle clients that a command has left in the wrong cluster. */
    void followPhases() throws Exception {
        for (Topic topic : scenario.topics) {
            Side owner = operator.owner(topic.name);
            if (!operator.is(topic.name, Phase.COPYING) && !topic.producerSide().equals(owner)) {
                access.unfence(topic);
                topic.moveProducer(owner);
            }
        }
        for (Group group : scenario.groups) {
            if (scenario.topicsIn(scenario.freshet).isEmpty() && group.side().equals(scenario.freshet)) {
                group.moveTo(scenario.source);
            } else if (!scenario.topicsIn(scenario.source).equals(scenario.topics)
                    && group.side().equals(scenario.source)) {
                group.moveTo(scenario.freshet);
            } else if (group.lastRead().stream()
                    .anyMatch(partition -> !operator.serves(group.side(), partition.topic()))) {
                group.moveTo(group.side());
            }
        }
        if (!operator.is(scenario.job.input, Phase.COPYING)) {
            jobSide = operator.owner(scenario.job.input);
        }
    }
}
