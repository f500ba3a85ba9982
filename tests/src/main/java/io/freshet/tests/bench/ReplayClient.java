// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads a topic from its beginning as often as there are readers, and throws the records away unseen: a replay that costs
 * the machine little besides the server's own work. A process of its own, so that it can be given a low priority.
 */
public final class ReplayClient {

    private ReplayClient() {}

    /**
     * Replays in a process of its own; bytes and seconds.
     *
     * @param rate MiB/s of all readers together, 0 for no limit
     */
    static String inProcess(
            String bootstrap, String topic, int partitions, int readers, double rate, int nice, Path log)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "nice",
                        "-n",
                        Integer.toString(nice),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ReplayClient.class.getName(),
                        bootstrap,
                        topic,
                        Integer.toString(partitions),
                        Integer.toString(readers),
                        Double.toString(rate))
                .redirectError(log.toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("The replay failed; see " + log);
        }
        return output.strip();
    }

    /** Arguments: bootstrap server, topic, partitions, readers, MiB/s of all readers together (0: no limit). */
    public static void main(String[] arguments) throws Exception {
        int partitions = Integer.parseInt(arguments[2]);
        int readers = Integer.parseInt(arguments[3]);
        double bytesPerSecond = Double.parseDouble(arguments[4]) * (1 << 20) / readers;
        List<FutureTask<Long>> tasks = new ArrayList<>();
        for (int i = 0; i < readers; i++) {
            FetchConnection connection = new FetchConnection(arguments[0], arguments[1]);
            tasks.add(new FutureTask<>(() -> {
                try (connection) {
                    return readAll(connection, partitions, bytesPerSecond);
                }
            }));
        }
        long begin = System.nanoTime();
        tasks.forEach(task -> new Thread(task).start());
        long bytes = 0;
        for (FutureTask<Long> task : tasks) {
            bytes += task.get();
        }
        System.out.printf(Locale.ROOT, "%d %.3f%n", bytes, (System.nanoTime() - begin) / 1e9);
    }

    /**
     * Fetches every partition to its end and returns the number of bytes. As in Kafka's consumer, a partition that returned records
     * moves to the end of the next request.
     *
     * @param bytesPerSecond 0 for no limit
     */
    static long readAll(FetchConnection connection, int partitions, double bytesPerSecond) throws IOException {
        Map<Integer, Long> offsets = new LinkedHashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            offsets.put(partition, 0L);
        }
        long begin = System.nanoTime();
        long bytes = 0;
        while (!offsets.isEmpty()) {
            for (FetchConnection.Fetched fetched : connection.fetch(offsets)) {
                bytes += fetched.bytes();
                if (fetched.nextOffset() >= fetched.highWatermark()) {
                    offsets.remove(fetched.partition());
                } else if (fetched.bytes() > 0) {
                    offsets.remove(fetched.partition());
                    offsets.put(fetched.partition(), fetched.nextOffset());
                }
            }
            if (bytesPerSecond > 0) {
                LockSupport.parkNanos(begin + (long) (bytes / bytesPerSecond * 1e9) - System.nanoTime());
            }
        }
        return bytes;
    }
}
