// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.nemesis.ZoneNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Apache Kafka with one node in each zone of a {@link ZoneNetwork}. The ports are fixed, because the namespaces belong to this run alone. */
final class ZoneKafka {
    private ZoneKafka() {}

    static String bootstrap(int zone) {
        return ZoneNetwork.address(zone) + ":9092";
    }

    /** Does not wait until the nodes serve. They end with this process. */
    static void launch(ZoneNetwork network, Path jars, Path directory) throws IOException, InterruptedException {
        String voters = IntStream.rangeClosed(1, ZoneNetwork.ZONES)
                .mapToObj(zone -> zone + "@" + ZoneNetwork.address(zone) + ":9093")
                .collect(Collectors.joining(","));
        for (int zone = 1; zone <= ZoneNetwork.ZONES; zone++) {
            Path node = Files.createDirectories(directory.resolve("kafka-" + zone));
            String file = Files.write(
                            node.resolve("kafka.properties"),
                            List.of(
                                    "process.roles=broker,controller",
                                    "node.id=" + zone,
                                    "broker.rack=" + ZoneCopies.rack(zone),
                                    "listeners=PLAINTEXT://" + bootstrap(zone) + ",CONTROLLER://"
                                            + ZoneNetwork.address(zone) + ":9093",
                                    "controller.listener.names=CONTROLLER",
                                    "controller.quorum.voters=" + voters,
                                    "log.dirs=" + node.resolve("data"),
                                    "log.cleaner.dedupe.buffer.size=4194304",
                                    "broker.session.timeout.ms=30000",
                                    "min.insync.replicas=2",
                                    "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"))
                    .toString();
            List<String> format = ZoneCopies.java(
                    network,
                    zone,
                    jars + "/*",
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    "ZoneCopiesZoneCopiesAA",
                    "-c",
                    file);
            Command.exec(180, Map.of(), format).requireSuccess();
            List<String> server = ZoneCopies.java(network, zone, jars + "/*", "kafka.Kafka", file);
            new ServerProcess(bootstrap(zone), node.resolve("kafka.log"), Map.of(), server).launch();
        }
    }
}
