// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.server.wal.LaneNames;
import io.freshet.server.wal.WalSelection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalSelectionTest {
    private static ServerConfig config(String setting) {
        Map<String, String> values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.bootstrap.servers", "localhost:9093"));
        Stream.of(setting.split(" ")).map(pair -> pair.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        return ServerConfig.of(values);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            express | 3 | num.partitions=1                                                  | express,s3
            express | 2 | num.partitions=1                                                  | express,s3
            express | 1 | num.partitions=1                                                  | s3
            s3      | 3 | num.partitions=1                                                  | s3
                    | 3 | num.partitions=1                                                  | block,s3
            express | 3 | wal.lane=s3                                                       | s3,block
            express | 3 | wal.path=/wal                                                     | block,s3
            express | 3 | wal.takeover.path=/wals/{broker}                                  | block,s3
            express | 3 | listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT | s3
            express | 3 | listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL       | express,s3
            """)
    void selectsTheLanes(@Nullable String recorded, int voters, String setting, String lanes) {
        ServerConfig resolved = WalSelection.resolve(config(setting), Optional.ofNullable(recorded), voters);

        assertThat(String.join(",", LaneNames.of(resolved.wal()))).isEqualTo(lanes);
    }

    @Test
    void rejectsAReplicatedWalOnOneVoter() {
        assertThatThrownBy(
                        () -> WalSelection.resolve(config("wal.lanes=express wal.lane=express"), Optional.empty(), 1))
                .hasMessageContaining("the quorum has one voter");
    }

    @Test
    void aControllerKeepsItsReplicaOutOfTheTemporaryDirectory() {
        assertThat(config("metadata.log.dir=/metadata").replicaDirectory()).hasToString("/metadata/wal/replica-1");
        assertThat(config("metadata.log.dir=/metadata log.dirs=/data").replicaDirectory())
                .hasToString("/data/wal/replica-1");
    }
}
