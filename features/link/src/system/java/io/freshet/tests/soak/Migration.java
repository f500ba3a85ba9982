// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.Clients;
import io.freshet.tests.kit.KafkaProcess;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;

/** A topic that moves from Kafka through a link while one producer writes to it. The link is never finished, so its feed keeps running. */
final class Migration implements AutoCloseable {
    static final String TOPIC = "orders";

    private final Site site;
    private final Clients source;
    private NumberedProducer producer;

    Migration(Site site, KafkaProcess kafka, Path distribution) throws Exception {
        this.site = site;
        this.source = new Clients(kafka.bootstrap());
        source.createTopic(TOPIC, 3, Map.of());
        producer = new NumberedProducer(source, TOPIC, 0);
        site.run(distribution, "freshet link create old KAFKA --source " + kafka.bootstrap());
        site.run(distribution, "freshet link add old KAFKA --topics " + TOPIC);
    }

    void moveProducer() throws Exception {
        producer = new NumberedProducer(site.application(), TOPIC, producer.stop());
    }

    /** The source is open and this cluster is not, so their permissions differ. */
    void switchTopic() {
        Site.eventually("the switch")
                .untilAsserted(() -> site.run("freshet link switch old KAFKA --quiet-period 10s --accept access"));
    }

    /** Both clusters have each number once, at the same offset. */
    void finishAndVerify() throws Exception {
        int written = producer.stop();
        Map<String, String> own = Contents.of(site.application(), TOPIC);
        assertThat(own.values().stream().mapToInt(Integer::parseInt).sorted().toArray())
                .isEqualTo(IntStream.range(0, written).toArray());
        Site.eventually("the feed").until(() -> Contents.of(source, TOPIC).equals(own));
        System.out.println("link: " + written + " records at the same offsets in both clusters");
    }

    @Override
    public void close() {
        producer.close();
    }
}
