// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.ServerProcess;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Server processes of one kind on this machine, of which the first three vote in the quorum. Used by one thread. */
record Nodes(List<ServerProcess> processes) implements AutoCloseable {
    static final int COUNT = 4;
    static final int VOTERS = 3;

    /** Spreads the leaders and replicas of a topic evenly over the first three nodes. */
    static List<List<Integer>> assignment(int partitions, int replicas) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> IntStream.range(0, replicas)
                        .mapToObj(i -> (partition + i) % VOTERS + 1)
                        .toList())
                .toList();
    }

    /** Of the first three nodes. */
    String bootstrap() {
        return processes.stream().limit(VOTERS).map(ServerProcess::bootstrap).collect(Collectors.joining(","));
    }

    ServerProcess get(int id) {
        return processes.get(id - 1);
    }

    @Override
    public void close() {
        Incidents.takeExcept().forEach(System.err::println);
        processes.forEach(ServerProcess::close);
    }
}
