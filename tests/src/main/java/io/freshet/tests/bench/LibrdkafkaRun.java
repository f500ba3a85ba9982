// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The result of a librdkafka load in {@code tests/bench}. The working directory must be the root of the source tree. */
record LibrdkafkaRun(double p50Ms, double p99Ms, double seconds) {
    /** One producer with default settings. The latency ends with the acknowledgment. */
    static LibrdkafkaRun produce(String bootstrap, String topic, long records, int maxRecordsPerSecond)
            throws IOException, InterruptedException {
        return run("keyed.py", bootstrap, topic, records, maxRecordsPerSecond);
    }

    /** One producer that compresses text with LZ4 and sends it over TLS, at its maximum throughput. */
    static LibrdkafkaRun produceCompressedOverTls(String bootstrap, String topic, long records)
            throws IOException, InterruptedException {
        return run(
                "keyed.py",
                bootstrap,
                topic,
                records,
                Integer.MAX_VALUE,
                "compression.type=lz4",
                "security.protocol=SSL",
                "enable.ssl.certificate.verification=false");
    }

    /** Many producers of small records, and groups that tail them. The latency ends with the receipt. */
    static LibrdkafkaRun services(String bootstrap, String topic, long records, int recordsPerSecond)
            throws IOException, InterruptedException {
        return run("services.py", bootstrap, topic, records, recordsPerSecond);
    }

    private static LibrdkafkaRun run(
            String script, String bootstrap, String topic, long records, int maxRecordsPerSecond, String... settings)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "tests/target/python/bin/python",
                "tests/bench/" + script,
                bootstrap,
                topic,
                Long.toString(records),
                Integer.toString(maxRecordsPerSecond)));
        command.addAll(List.of(settings));
        Process python = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String[] figures = new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(" ", -1);
        if (python.waitFor() != 0) {
            throw new IOException(script + " failed. If confluent_kafka is missing, run .ci/install");
        }
        return new LibrdkafkaRun(
                Double.parseDouble(figures[0]), Double.parseDouble(figures[1]), Double.parseDouble(figures[2]));
    }
}
