// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Feeds a client program with records, and tracks each of them. Thread-safe.
 *
 * <p>A program has a producer and a group consumer. Its arguments are the bootstrap servers and the topic. Each line of its input is a
 * number, which it sends once, in order, as key and value. It prints {@code acked NUMBER} or {@code failed NUMBER REASON} for the
 * producer, and {@code read NUMBER} or {@code error REASON} for the consumer.
 */
final class ClientProcess implements AutoCloseable {
    final Client client;
    private final Process process;
    private final List<Sent> records = new ArrayList<>();
    private final Map<Fault, Cell> cells = new EnumMap<>(Fault.class);
    private Cell cell;
    private int mark;

    private static final class Sent {
        final long sentNanos = System.nanoTime();
        Cell cell;
        boolean isAcked;
        boolean isFailed;
        boolean wasInFlight;
        int reads;
        int copies;

        Sent(Cell cell) {
            this.cell = cell;
        }
    }

    ClientProcess(Client client, String bootstrap, Path directory) throws IOException, InterruptedException {
        this.client = client;
        List<String> command = new ArrayList<>(client.install());
        command.addAll(List.of(bootstrap, client.topic()));
        process = new ProcessBuilder(command)
                .redirectError(directory.resolve(client.topic() + ".log").toFile())
                .start();
        cell = new Cell(client, Fault.NONE);
        cells.put(Fault.NONE, cell);
        new Thread(this::feed).start();
        new Thread(() -> process.inputReader().lines().forEach(this::accept)).start();
    }

    private void feed() {
        try (PrintWriter input = new PrintWriter(process.outputWriter(), true)) {
            while (process.isAlive()) {
                input.println(next());
                LockSupport.parkNanos(client.interval().toNanos());
            }
        }
    }

    private synchronized int next() {
        records.add(new Sent(cell));
        return records.size() - 1;
    }

    private synchronized void accept(String line) {
        String[] words = line.split(" ", 3);
        switch (words[0]) {
            case "acked" -> record(words[1]).isAcked = true;
            case "failed" -> {
                record(words[1]).isFailed = true;
                record(words[1]).cell.reasons.add(withoutNumbers(words[2]));
            }
            case "read" -> {
                Sent record = record(words[1]);
                if (record.reads++ == 0) {
                    record.cell.pauseNanos = Math.max(record.cell.pauseNanos, System.nanoTime() - record.sentNanos);
                }
            }
            case "error" -> {
                cell.consumerErrors++;
                cell.reasons.add("consumer " + withoutNumbers(line));
            }
            default -> {} // a library's log
        }
    }

    private static String withoutNumbers(String reason) {
        return reason.replaceAll("\\d[\\d.:]*", "N");
    }

    private Sent record(String number) {
        return records.get(Integer.parseInt(number));
    }

    /** Counts the records in flight and all further ones for {@code fault}. */
    synchronized void begin(Fault fault) {
        cell = cells.computeIfAbsent(fault, key -> new Cell(client, fault));
        records.subList(mark, records.size()).forEach(record -> record.cell = cell);
    }

    /** Call right after a broker has been killed or frozen. */
    synchronized void noteInFlight() {
        records.forEach(record -> record.wasInFlight |= !record.isAcked && !record.isFailed);
    }

    synchronized void mark() {
        mark = records.size();
    }

    /** Whether a streak of records since the mark was acknowledged and consumed. If so, the mark moves to its start. */
    synchronized boolean hasRecovered() {
        int start = mark;
        for (int i = mark; i < records.size(); i++) {
            if (!records.get(i).isAcked || records.get(i).reads == 0) {
                start = i + 1;
            } else if (i + 1 - start == client.streak()) {
                mark = start;
                return true;
            }
        }
        return false;
    }

    synchronized boolean hasStalled() {
        return cells.values().stream().anyMatch(each -> each.isStalled);
    }

    synchronized void noteStall() {
        if (!hasRecovered()) {
            cell.isStalled = true;
            System.out.printf(
                    "%s has not recovered: %d sent, %d acknowledged, %d consumed%n",
                    client,
                    records.size(),
                    records.stream().filter(record -> record.isAcked).count(),
                    records.stream().filter(record -> record.reads > 0).count());
        }
    }

    /** Compares the records before the mark with the values in each partition's log. Call once. */
    synchronized Collection<Cell> count(List<List<String>> partitions) {
        for (List<String> log : partitions) {
            int maximum = -1;
            for (String value : log) {
                if (record(value).copies++ == 0 && Integer.parseInt(value) < maximum) {
                    record(value).cell.reordered++;
                }
                maximum = Math.max(maximum, Integer.parseInt(value));
            }
        }
        for (Sent record : records.subList(0, mark)) {
            record.cell.sent++;
            record.cell.failed += record.isAcked ? 0 : 1;
            if (!record.isAcked && !record.isFailed) {
                record.cell.reasons.add("no response");
            }
            record.cell.lost += (record.isAcked || record.reads > 0) && record.copies == 0 ? 1 : 0;
            record.cell.resent += record.copies > 1 && record.wasInFlight ? 1 : 0;
            record.cell.duplicated += record.copies > 1 && !record.wasInFlight ? 1 : 0;
            record.cell.skipped += record.copies > 0 && record.reads == 0 ? 1 : 0;
            record.cell.reread += record.reads > record.copies ? 1 : 0;
        }
        return cells.values();
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
