// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@code kafka-producer-perf-test.sh} and {@code kafka-consumer-perf-test.sh} and parses their summaries.
 *
 * @param home the distribution
 * @param log receives the output of the latest run
 */
record PerfTools(Path home, String bootstrap, Path log) {
    static final int RECORD_BYTES = 1024;

    private static final Pattern PRODUCER_SUMMARY = Pattern.compile(
            "(\\d+) (?:steady state )?records sent, ([\\d.]+) records/sec.* (\\d+) ms 50th.* (\\d+) ms 99th");

    /** The number of records that a tool transferred, and the time it reported for them. */
    record Transfer(long records, double seconds) {
        double mib() {
            return (double) records * RECORD_BYTES / (1 << 20);
        }

        double gib() {
            return mib() / 1024;
        }
    }

    /** Percentiles of the time from send to acknowledgment. The tool measures whole milliseconds. */
    record Latency(int p50Ms, int p99Ms) {}

    /** Produces as fast as possible. {@code settings} are producer properties of the form {@code key=value}. */
    Transfer produce(String topic, long records, List<String> settings) throws IOException, InterruptedException {
        Matcher summary = runProducer(topic, records, List.of("--throughput", "-1"), settings);
        return complete(records, Long.parseLong(summary.group(1)), Double.parseDouble(summary.group(2)));
    }

    /** Produces at a fixed rate. The first {@code warmUp} records are additional and are not measured. */
    Latency produceAtRate(String topic, long warmUp, long records, int recordsPerSecond, List<String> settings)
            throws IOException, InterruptedException {
        Matcher summary = runProducer(
                topic,
                warmUp + records,
                List.of("--throughput", Integer.toString(recordsPerSecond), "--warmup-records", Long.toString(warmUp)),
                settings);
        return new Latency(Integer.parseInt(summary.group(3)), Integer.parseInt(summary.group(4)));
    }

    /** Reads from the beginning of the topics that match {@code regex}, in a new group. The time excludes joining the group. */
    Transfer consume(String regex, long records) throws IOException, InterruptedException {
        List<String> lines =
                run("kafka-consumer-perf-test.sh", records, List.of("--include", regex, "--timeout", "60000"));
        for (int i = 0; i + 1 < lines.size(); i++) {
            if (lines.get(i).startsWith("start.time")) {
                List<String> names = List.of(lines.get(i).split(", ", -1));
                String[] values = lines.get(lines.size() - 1).split(", ", -1);
                return complete(
                        records,
                        Long.parseLong(values[names.indexOf("data.consumed.in.nMsg")]),
                        Double.parseDouble(values[names.indexOf("fetch.nMsg.sec")]));
            }
        }
        throw new IOException("The consumer printed no summary; see " + log);
    }

    private Transfer complete(long requested, long transferred, double recordsPerSecond) throws IOException {
        if (transferred < requested) {
            throw new IOException("Only " + transferred + " of " + requested + " records were transferred; see " + log);
        }
        return new Transfer(transferred, transferred / recordsPerSecond);
    }

    /** Returns the last summary, which covers the steady state if there was a warm-up. */
    private Matcher runProducer(String topic, long records, List<String> options, List<String> settings)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--topic", topic, "--record-size", Integer.toString(RECORD_BYTES)));
        all.addAll(options);
        if (!settings.isEmpty()) {
            all.add("--command-property"); // If the option is repeated, only the last one counts.
            all.addAll(settings);
        }
        return run("kafka-producer-perf-test.sh", records, all).stream()
                .map(PRODUCER_SUMMARY::matcher)
                .filter(Matcher::find)
                .reduce((first, second) -> second)
                .orElseThrow(() -> new IOException("The producer printed no summary; see " + log));
    }

    private List<String> run(String script, long records, List<String> options)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin").resolve(script).toString()));
        command.addAll(List.of("--bootstrap-server", bootstrap, "--num-records", Long.toString(records)));
        command.addAll(options);
        // The tools format numbers in the default locale.
        Commands.run(command, Map.of("KAFKA_OPTS", "-Duser.language=en -Duser.country=US"), log);
        return Files.readAllLines(log);
    }
}
