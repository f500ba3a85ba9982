// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Client processes that follow the protocol of {@link ZoneJavaClient}, and the verification of what they report. */
final class ZoneClients {
    static final List<String> GROUPS = List.of("java", "librdkafka", "kafkajs");
    static final int VALUE_BYTES = 4096;

    private static final int TICK_MS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    private final Map<String, Process> processes = new HashMap<>();
    /** The checksums of each topic's and key's values, in the order of sending. */
    private final Map<String, List<String>> sent = new HashMap<>();

    private final Map<String, Map<String, List<String>>> readByGroup = new HashMap<>();
    private final Map<Read, Long> reads = new HashMap<>();
    /** kafkajs rejoins its group when a leader changes, and reads uncommitted records again. It therefore reports offsets too. */
    private final Set<String> kafkajsRecords = new HashSet<>();

    private int done;

    /** Who read from a partition. */
    record Read(String group, int zone, int partition) {}

    void start(String group, int zone, List<String> command, Path log) throws IOException {
        Process process =
                new ProcessBuilder(command).redirectError(log.toFile()).start();
        processes.put(log.toString(), process);
        Thread reader = new Thread(() -> process.inputReader(UTF_8).lines().forEach(line -> add(group, zone, line)));
        reader.setDaemon(true);
        reader.start();
    }

    private synchronized void add(String group, int zone, String line) {
        String[] words = line.split(" ");
        switch (words[0]) {
            case "sent" -> append(sent, words);
            case "read" -> {
                if (group.equals("kafkajs") && !kafkajsRecords.add(line)) {
                    return;
                }
                append(readByGroup.computeIfAbsent(group, any -> new HashMap<>()), words);
                reads.merge(new Read(group, zone, Integer.parseInt(words[4])), 1L, Long::sum);
            }
            case "done" -> done++;
            case "" -> {}
            default -> System.out.println(group + " in zone " + zone + ": " + line);
        }
    }

    private static void append(Map<String, List<String>> values, String[] words) {
        values.computeIfAbsent(words[1] + " " + words[2], any -> new ArrayList<>())
                .add(words[3]);
    }

    /**
     * Lets every producer write, and verifies that every group reads each record once, intact, and in the order of its key.
     *
     * @return the number of records that were read
     */
    Map<Read, Long> exchange(String topic, int seconds, int recordsPerTick) throws IOException {
        int ticks = seconds * 1000 / TICK_MS;
        long records = (long) ticks * recordsPerTick * processes.size();
        String command = topic + " " + ticks + " " + recordsPerTick + " " + VALUE_BYTES + " " + TICK_MS + "\n";
        for (Process process : processes.values()) {
            process.getOutputStream().write(command.getBytes(UTF_8));
            process.getOutputStream().flush();
        }
        await().atMost(TIMEOUT.plusSeconds(seconds))
                .failFast(this::assertAlive)
                .untilAsserted(() -> assertComplete(records));
        return verify(records);
    }

    void assertAlive() {
        processes.forEach((log, process) -> assertThat(process.isAlive())
                .as("client is running; see " + log)
                .isTrue());
    }

    private synchronized void assertComplete(long records) {
        assertThat(done).as("producers that are done").isEqualTo(processes.size());
        assertThat(reads.values().stream().mapToLong(Long::longValue).sum())
                .as("records read: %s", reads)
                .isGreaterThanOrEqualTo(records * GROUPS.size());
    }

    private synchronized Map<Read, Long> verify(long records) {
        assertThat(sent.values().stream().mapToLong(List::size).sum()).isEqualTo(records);
        for (String group : GROUPS) {
            Map<String, List<String>> read = readByGroup.get(group);
            assertThat(read).as("keys read by " + group).hasSameSizeAs(sent);
            sent.forEach((key, values) ->
                    assertThat(read.get(key)).as("%s, read by %s", key, group).isEqualTo(values));
        }
        Map<Read, Long> result = Map.copyOf(reads);
        sent.clear();
        readByGroup.clear();
        reads.clear();
        done = 0;
        return result;
    }
}
