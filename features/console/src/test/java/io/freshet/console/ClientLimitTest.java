// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.ConnectedClient.Waits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClientLimitTest {
    @Test
    void waitsAddUpAcrossBrokersButNotAcrossProcesses() {
        assertThat(onePerBroker(sends(0.5), sends(0.45))).containsExactly(ClientLimit.WAIT_PER_RECORD);
        assertThat(onePerBroker(sends(0.3), sends(0.3))).isEmpty();
        assertThat(onePerBroker(sends(0.7), sends(0.7))).isEmpty();
        assertThat(ClientLimit.of(List.of(List.of(sends(0.5), sends(0.45))), group -> true))
                .isEmpty();
        assertThat(onePerBroker(new Waits(0, 1, 0, 0, 0, true, 50, 0, ""))).isEmpty();
    }

    @Test
    void transactionsCountOnlyWithOneRecordEachAndWithoutPauses() {
        assertThat(onePerBroker(sends(0.6), transactions(0.35, 49)))
                .containsExactly(ClientLimit.TRANSACTION_PER_RECORD);
        assertThat(onePerBroker(sends(0.6), transactions(0.35, 10))).isEmpty();
        assertThat(onePerBroker(sends(0.3), transactions(0.2, 50))).isEmpty();
    }

    @Test
    void aConsumerThatKeepsUpIsNotListed() {
        assertThat(onePerBroker(commits("late"))).containsExactly(ClientLimit.COMMIT_PER_RECORD);
        assertThat(onePerBroker(commits("current"))).isEmpty();
    }

    @Test
    void theAdviceUsesTheSpellingOfTheLibrary() {
        Waits full = new Waits(0.95, 0, 0, 0, 0, true, 0, 0, "");
        assertThat(advice("apache-kafka-java", "sarama", full)).contains("buffer.memory", "flush()");
        assertThat(advice("confluent-kafka-go", "a", full)).contains("batch.num.messages");
        assertThat(advice("unknown", "aiokafka-producer-1", full)).contains("max_batch_size=");
        assertThat(advice("unknown", "", full)).contains("Raise the producer's batch size");
        assertThat(advice("apache-kafka-java", "freshet-console", full)).isEqualTo("[]");
        assertThat(advice("apache-kafka-java", "idle", null)).isEqualTo("[]");
    }

    private static String advice(String software, String clientId, @Nullable Waits waits) {
        var connection = new ConnectedClient("127.0.0.1", "PLAINTEXT", "User:a", clientId, software, "1", waits);
        return AccessEndpoints.rows(Map.of(1, new NodeReports.Clients(List.of(connection))), Set.of())
                .findFirst()
                .orElseThrow()
                .limits()
                .toString();
    }

    private static List<ClientLimit> onePerBroker(Waits... connections) {
        return ClientLimit.of(Stream.of(connections).map(List::of).toList(), "late"::equals);
    }

    private static Waits sends(double share) {
        return new Waits(0, share, 0, 0, 0, false, 50, 0, "");
    }

    private static Waits transactions(double share, int count) {
        return new Waits(0, 0, 0, share, 0, false, 0, count, "");
    }

    private static Waits commits(String group) {
        return new Waits(0, 0, 0.95, 0, 0, false, 0, 0, group);
    }
}
