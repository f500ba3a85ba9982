// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;

/**
 * The clients that misbehave, in a process of their own. They stand for other machines, so they get only the CPU that nobody else wants;
 * what the server does for them is not held back. The process ends with the one that has started it.
 */
final class CrowdProcess implements AutoCloseable {
    private final Process process;
    private final PrintStream orders;
    private final BufferedReader answers;

    enum Kind {
        FLOOD,
        IDLE,
        UNFINISHED,
        WRONG_PASSWORDS
    }

    CrowdProcess(String bootstrap, String clientFile) throws IOException {
        List<String> command = new ArrayList<>(List.of("chrt", "--idle", "0"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of(
                "-cp", System.getProperty("java.class.path"), CrowdProcess.class.getName(), bootstrap, clientFile));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        orders = new PrintStream(process.getOutputStream(), true, UTF_8);
        answers = process.inputReader(UTF_8);
    }

    /** Returns when they are at it. */
    void begin(Kind kind, int count) throws IOException {
        ask(kind + " " + count);
    }

    /** Returns what they have achieved. */
    String end() throws IOException {
        return ask("end");
    }

    private String ask(String order) throws IOException {
        orders.println(order);
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException("The crowd has ended at '" + order + "'; its error stands above");
        }
        return answer;
    }

    @Override
    public void close() {
        process.destroy();
    }

    /** Arguments: HOST:PORT, the file with clients' settings. Answers each line of its input with one line. */
    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Properties client = CrowdBench.settings(arguments[0], arguments[1]);
        Door door = new Door(arguments[0], client);
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            String[] words = order.split(" ", 2);
            String outcome;
            try (Misbehaviour clients = start(Kind.valueOf(words[0]), Integer.parseInt(words[1]), client, door)) {
                answers.println("begun");
                orders.readLine();
                outcome = clients.outcome();
            }
            answers.println(outcome);
        }
    }

    private static Misbehaviour start(Kind kind, int count, Properties client, Door door)
            throws ExecutionException, InterruptedException {
        return switch (kind) {
            case FLOOD -> new Flood(client);
            case IDLE -> Crowd.idle(door, count);
            case UNFINISHED -> Crowd.unfinished(door, count);
            case WRONG_PASSWORDS -> Crowd.wrongPasswords(door, count);
        };
    }
}
