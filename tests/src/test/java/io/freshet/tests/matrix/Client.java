// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The rows of the matrix. */
enum Client {
    JAVA,
    LIBRDKAFKA,
    SARAMA,
    SARAMA_IDEMPOTENT,
    KAFKA_GO,
    KAFKA_GO_ACKS_ALL,
    KAFKAJS,
    KAFKAJS_BATCHES,
    AIOKAFKA;

    /** Also the name of the group. It selects the variant of a program that has two. */
    String topic() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The time between records. kafka-go's consumer waits for a commit after each, and KafkaJS for its acknowledgment. */
    Duration interval() {
        return Duration.ofMillis(isKafkaGo() || this == KAFKAJS ? 300 : 100);
    }

    /** Enough consecutive records to include each partition. kafka-go alternates between them, and the others hash the key. */
    int streak() {
        return isKafkaGo() ? 6 : 30;
    }

    boolean isKafkaGo() {
        return this == KAFKA_GO || this == KAFKA_GO_ACKS_ALL;
    }

    /** Installs the program if necessary, and returns its command. */
    List<String> install() throws IOException, InterruptedException {
        return switch (this) {
            case JAVA ->
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        JavaClient.class.getName());
            case LIBRDKAFKA -> python("python");
            case AIOKAFKA -> python("aiokafka");
            case SARAMA, SARAMA_IDEMPOTENT -> go("sarama");
            case KAFKA_GO, KAFKA_GO_ACKS_ALL -> go("kafka-go");
            case KAFKAJS, KAFKAJS_BATCHES -> {
                run("sh", "-c", "cd clients/kafkajs && { test -d node_modules || npm ci; }");
                yield List.of("node", "clients/kafkajs/matrix.js");
            }
        };
    }

    private List<String> python(String environment) throws IOException, InterruptedException {
        run("clients/install-python.sh", environment);
        return List.of("target/" + environment + "/bin/python", "clients/matrix/with_" + topic() + ".py");
    }

    private static List<String> go(String program) throws IOException, InterruptedException {
        run("clients/install-go.sh", program);
        return List.of("target/go/" + program);
    }

    private static void run(String... command) throws IOException, InterruptedException {
        System.out.print(Command.exec(900, Map.of(), List.of(command)).requireSuccess());
    }
}
