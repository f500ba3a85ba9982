// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.DefaultWal;
import io.freshet.server.health.FailoverWarning;
import io.freshet.server.wal.LaneNames;
import io.freshet.server.wal.WalSelection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
            express | 3 | num.partitions=1                                                  | express,s3       |
            express | 2 | num.partitions=1                                                  | express,s3       |
            express | 1 | num.partitions=1                                                  | s3               | the quorum had one voter
            s3      | 3 | num.partitions=1                                                  | s3               |
                    | 3 | num.partitions=1                                                  | block,s3         |
                    | 3 | wal.path=/wal                                                     | block,s3         |
                    | 3 | wal.lane=express                                                  | express,s3       |
                    | 3 | wal.lanes=s3                                                      | s3               |
            express | 3 | wal.lane=s3                                                       | s3,block         |
            express | 3 | wal.lane=block wal.path=/wal                                      | block,s3         |
            express | 3 | wal.lanes=block                                                   | block            |
            express | 3 | wal.lanes=block,s3,express                                        | express,block,s3 |
            express | 3 | wal.lanes=block,s3                                                | s3,block         | its wal.lanes omits replicated
            express | 3 | wal.path=/wal                                                     | express,s3       | it ignores wal.path
            express | 3 | wal.takeover.path=/wals/{broker}                                  | express,s3       | it ignores wal.takeover.path
            express | 3 | wal.express.uris=s3://a,s3://b,s3://c                             | express,s3       |
            s3      | 2 | wal.express.uris=s3://a,s3://b,s3://c                             | s3               | it ignores wal.express.uris
            express | 3 | listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT | s3               | the controller listener
            express | 3 | listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL       | express,s3       |
            express | 3 | listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT wal.lanes=block,s3,express | s3,block,express | the controller listener
            """)
    void selectsTheLanes(@Nullable String recorded, int voters, String setting, String lanes, @Nullable String cause) {
        Optional<DefaultWal> ofCluster = Optional.ofNullable(recorded).map(lane -> new DefaultWal(lane, false));

        assertSelected(WalSelection.resolve(config(setting), ofCluster, voters), lanes, cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            num.partitions=1                      | express,s3       |
            wal.lane=block wal.path=/wal          | block,s3         |
            wal.path=/wal                         | block,s3         | it sets wal.path
            wal.takeover.path=/wals/{broker}      | block,s3         | it sets wal.takeover.path
            wal.express.uris=s3://a,s3://b,s3://c | block,s3         | it sets wal.express.uris
            wal.lanes=express,block,s3            | block,express,s3 | it sets wal.lanes
            """)
    void aClusterOfThePreviousReleaseKeepsItsWal(String setting, String lanes, @Nullable String cause) {
        assertSelected(
                WalSelection.resolve(config(setting), Optional.of(new DefaultWal("express", true)), 3), lanes, cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            express | wal.lanes=block,s3 | express,s3 | block,s3
            express | wal.lanes=block    | express,s3 | block
            s3      | wal.lanes=block    | s3         | block
            s3      | wal.path=/wal      | s3         | block,s3
            """)
    void bothChoicesOfTheAdviceWork(String recorded, String setting, String changed, String kept) {
        Optional<DefaultWal> ofCluster = Optional.of(new DefaultWal(recorded, true));
        String[] choices = advice(setting, ofCluster).split("To keep");

        assertSelected(WalSelection.resolve(following(choices[0], setting), ofCluster, 3), changed, null);
        assertSelected(WalSelection.resolve(following(choices[1], setting), ofCluster, 3), kept, null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            express | false | num.partitions=1                      | true
            express | false | wal.lanes=s3                          | true
            express | false | wal.replica.enable=false              | false
            express | false | wal.express.uris=s3://a,s3://b,s3://c | false
            express | true  | num.partitions=1                      | false
            express | true  | wal.replica.enable=true               | true
            s3      | false | num.partitions=1                      | false
            s3      | false | wal.lane=express                      | true
                    | false | wal.lane=express                      | false
            """)
    void offersItsDiskInNewClusters(@Nullable String recorded, boolean isOlder, String setting, boolean offers) {
        Optional<DefaultWal> ofCluster = Optional.ofNullable(recorded).map(lane -> new DefaultWal(lane, isOlder));
        assertThat(WalSelection.resolve(config(setting), ofCluster, 3).offersReplica(ofCluster))
                .isEqualTo(offers);
    }

    @Test
    void theFailoverAdviceWorksWithConfiguredLanes() {
        String[] choices = FailoverWarning.ADVICE.split("or the S3 WAL");

        assertThat(following(choices[0], "wal.lanes=block").wal().defaultLane()).isEqualTo("express");
        assertThat(following(choices[1], "wal.lanes=block").wal().defaultLane()).isEqualTo("s3");
    }

    @Test
    void theAdviceNeitherExposesRecordsNorAddsABlockWal() {
        String exposed = "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT";
        Optional<DefaultWal> ofCluster = Optional.of(new DefaultWal("express", true));

        assertThat(advice(exposed + " wal.path=/wal", ofCluster)).startsWith("Secure the controller listener, then");
        assertSelected(WalSelection.resolve(following(advice(exposed, ofCluster), exposed), ofCluster, 3), "s3", null);
    }

    private static String advice(String setting, Optional<DefaultWal> ofCluster) {
        return WalSelection.resolve(config(setting), ofCluster, 3)
                .notice()
                .orElseThrow()
                .advice();
    }

    private static ServerConfig following(String advice, String setting) {
        return config(Pattern.compile("wal\\.lanes?=\\w+(,\\w+)*")
                .matcher(advice)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining(" ", setting + " ", "")));
    }

    private static void assertSelected(WalSelection selection, String lanes, @Nullable String cause) {
        assertThat(String.join(",", LaneNames.of(selection.config().wal()))).isEqualTo(lanes);
        if (cause == null) {
            assertThat(selection.notice()).isEmpty();
        } else {
            assertThat(selection.notice().orElseThrow().what()).contains(cause);
        }
    }

    @Test
    void theTailCacheNeedsRoomForABlockWalOnlyIfOneIsSelected() {
        ServerConfig small = config("controller.quorum.bootstrap.servers=a:1,b:1,c:1 cache.tail.bytes=134217728");

        assertSelected(
                WalSelection.resolve(small, Optional.of(new DefaultWal("express", false)), 3), "express,s3", null);
        assertThatThrownBy(() -> WalSelection.resolve(small, Optional.empty(), 3))
                .hasMessageContaining("is less than wal.capacity.bytes");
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
