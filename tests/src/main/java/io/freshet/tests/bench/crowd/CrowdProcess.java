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
 * Runs the noisy neighbors in a separate process. They represent other machines, so they get only idle CPU time; the server's work for them
 * is not restricted. The process exits with its parent.
 */
final class CrowdProcess implements AutoCloseable {
    private final Process process;
    private final PrintStream orders;
    private final BufferedReader responses;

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
        responses = process.inputReader(UTF_8);
    }

    /** Returns when they are at it. */
    void begin(Kind kind, int count) throws IOException {
        send(kind + " " + count);
    }

    /** Returns what they have achieved. */
    String end() throws IOException {
        return send("end");
    }

    private String send(String order) throws IOException {
        orders.println(order);
        String response = responses.readLine();
        if (response == null) {
            throw new IOException("The crowd has ended at '" + order + "'; its error stands above");
        }
        return response;
    }

    @Override
    public void close() {
        process.destroy();
    }

    /** Arguments: HOST:PORT, client configuration file. Responds to each input line with one line. */
    public static void main(String[] arguments) throws Exception {
        PrintStream responses = System.out;
        System.setOut(System.err);
        Properties client = CrowdBench.settings(arguments[0], arguments[1]);
        BrokerAccess access = new BrokerAccess(arguments[0], client);
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            String[] words = order.split(" ", 2);
            String outcome;
            try (Misbehavior clients = start(Kind.valueOf(words[0]), Integer.parseInt(words[1]), client, access)) {
                responses.println("begun");
                orders.readLine();
                outcome = clients.outcome();
            }
            responses.println(outcome);
        }
    }

    private static Misbehavior start(Kind kind, int count, Properties client, BrokerAccess access)
            throws ExecutionException, InterruptedException {
        return switch (kind) {
            case FLOOD -> new Flood(client);
            case IDLE -> NoisyNeighbors.idle(access, count);
            case UNFINISHED -> NoisyNeighbors.unfinished(access, count);
            case WRONG_PASSWORDS -> NoisyNeighbors.wrongPasswords(access, count);
        };
    }
}
