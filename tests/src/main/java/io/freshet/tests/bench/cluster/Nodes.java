// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Four server processes of one kind on this machine, of which the first three vote in the quorum. Used by one thread. */
interface Nodes extends AutoCloseable {
    int COUNT = 4;
    int VOTERS = 3;

    /** Spreads the leaders and replicas of a topic evenly over the first three nodes. */
    static List<List<Integer>> assignment(int partitions, int replicas) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> IntStream.range(0, replicas)
                        .mapToObj(i -> (partition + i) % VOTERS + 1)
                        .toList())
                .toList();
    }

    /** Of the first three nodes. */
    String bootstrap();

    /** Starts the process of a node, 1 to 4, without waiting until it serves. */
    void start(int id) throws IOException;

    ProcessHandle process(int id);

    /** All that the node keeps on its own disk. */
    Path directory(int id);

    @Override
    void close();
}
