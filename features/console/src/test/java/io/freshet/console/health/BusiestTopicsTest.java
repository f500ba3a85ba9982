// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import io.freshet.broker.traffic.TopicTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BusiestTopicsTest {
    private final List<TopicTraffic> traffic = new ArrayList<>();
    private final BusiestTopics busiest = new BusiestTopics(() -> traffic);

    private void write(String topic, int bytes) {
        TopicTraffic written = new TopicTraffic(new Uuid(1, traffic.size()), topic);
        written.appended(bytes, 1);
        traffic.add(written);
    }

    @Test
    void listsTheTopicsWhoseMoveWouldRelieveTheDisks() {
        write("formerly-busy", 9_000);
        busiest.sample();
        write("orders", 500);
        write("logs", 1_000);
        write("quiet", 10);
        write("on-s3", 9_000);
        write("__consumer_offsets", 9_000);
        busiest.sample();

        List<Problem> problems =
                busiest.problems(Set.of("formerly-busy", "orders", "logs", "quiet", "__consumer_offsets"), true);

        assertThat(problems).extracting(Problem::topic).containsExactly("logs", "orders");
        assertThat(problems.get(0).advice()).contains("--topic logs --add-config wal.lane=s3");
        assertThat(busiest.problems(Set.of("logs"), false).get(0).advice()).startsWith("Add s3 to wal.lanes");
    }
}
