// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.server.inspect.StorageResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet storage describe TOPIC}: where a topic's bytes are. */
@Command(
        name = "describe",
        description =
                "Shows where a topic's data is stored: its streams, segments and objects, and the data that is only"
                        + " in the WAL.",
        mixinStandardHelpOptions = true)
final class DescribeCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to describe.")
    String topic;

    @Mixin
    NodeOption nodeOption;

    @Option(names = "--partition", paramLabel = "N", defaultValue = "-1", description = "Describe only this partition.")
    int partition;

    @SuppressWarnings("NullAway.Init")
    DescribeCommand() {}

    /** The JSON document. */
    record Described(String topic, String topicId, List<DescribedPartition> partitions) {}

    /** A partition and its manifest. */
    record DescribedPartition(StorageResponses.Partition state, List<StreamSegment> segments) {}

    @Override
    public Integer call() {
        NodeClient node = nodeOption.client();
        StorageResponses.Topic found = node.topic(topic);
        print.text(
                "Topic %s, id %s, %d partitions",
                found.name(), found.topicId(), found.partitions().size());
        List<DescribedPartition> described = new ArrayList<>();
        for (StorageResponses.Partition state : found.partitions()) {
            if (partition < 0 || partition == state.partition()) {
                List<StreamSegment> segments = new ArrayList<>();
                node.forEachSegment(state.streamId(), state.startOffset(), segment -> segments.add(segment));
                printPartition(state, segments);
                if (print.isJson()) {
                    described.add(new DescribedPartition(state, segments));
                }
            }
        }
        print.json(new Described(found.name(), found.topicId(), described));
        return 0;
    }

    private void printPartition(StorageResponses.Partition state, List<StreamSegment> segments) {
        print.text(
                "Partition %d: stream %d, leader epoch %d, owner %d",
                state.partition(), state.streamId(), state.leaderEpoch(), state.owner());
        print.text(
                "  offsets: start %d, committed %d, durable %s, end %s; in the WAL only: %s",
                state.startOffset(),
                state.committedEndOffset(),
                orUnknown(state.durableEndOffset(), ""),
                orUnknown(state.endOffset(), ""),
                orUnknown(state.walBytes(), " bytes"));
        for (StreamSegment segment : segments) {
            print.text(
                    "  [%d, %d) %d bytes in object %d (%s), timestamps %d to %d",
                    segment.startOffset(),
                    segment.endOffset(),
                    segment.sizeBytes(),
                    segment.objectId(),
                    ObjectKeys.dataKey(segment.objectId()),
                    segment.minTimestampMs(),
                    segment.maxTimestampMs());
        }
    }

    private static String orUnknown(long value, String unit) {
        return value < 0 ? "known only to the leader" : value + unit;
    }
}
