// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerListenersTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"' ', localhost", "CONTROLLER, ''"})
    void aRaftRequestWithAnIncompleteListenerIsRejected(String name, String host) {
        var add = new AddRaftVoterRequestData();
        add.listeners().add(new AddRaftVoterRequestData.Listener().setName(name).setHost(host));
        var update = new UpdateRaftVoterRequestData();
        update.listeners()
                .add(new UpdateRaftVoterRequestData.Listener().setName(name).setHost(host));
        var begin = new BeginQuorumEpochRequestData();
        begin.leaderEndpoints()
                .add(new BeginQuorumEpochRequestData.LeaderEndpoint()
                        .setName(name)
                        .setHost(host));
        var end = new EndQuorumEpochRequestData();
        end.leaderEndpoints()
                .add(new EndQuorumEpochRequestData.LeaderEndpoint()
                        .setName(name)
                        .setHost(host));

        TestNode.format(directory);
        try (TestNode voter = TestNode.start(directory)) {
            for (ApiMessage request : List.of(add, update, begin, end)) {
                assertThatThrownBy(() ->
                                TestNode.get(voter.node.handlePeerRequest(request, request.highestSupportedVersion())))
                        .as("%s", request)
                        .isInstanceOfSatisfying(
                                FreshetException.class,
                                e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID));
            }
            voter.createTopic("after", 1);
        }
    }
}
