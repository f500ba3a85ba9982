// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.host;

import static java.util.Objects.requireNonNull;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs clusters as lines on its standard input ask, and answers each with a line: {@code ok} and what was asked for, or
 * {@code failed} and why. It ends with its input, hence never outlives who started it.
 *
 * <table>
 * <caption>Requests; a cluster is named by its folder, which holds no spaces</caption>
 * <tr><td>{@code open FOLDER N}</td><td>a new cluster of N brokers with the settings in {@code FOLDER/server.properties}; answers its id</td></tr>
 * <tr><td>{@code stop FOLDER ID}, {@code start FOLDER ID}</td><td>one of its brokers</td></tr>
 * <tr><td>{@code listeners FOLDER ID}, {@code http FOLDER ID}</td><td>where a node listens</td></tr>
 * <tr><td>{@code image FOLDER ID}</td><td>the metadata that a node has</td></tr>
 * <tr><td>{@code close FOLDER}</td><td>the whole cluster; its files stay</td></tr>
 * </table>
 */
public final class ClusterHost {
    private final Map<String, HostedCluster> clusters = new HashMap<>();

    private ClusterHost() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err); // logs must not mix with answers
        ClusterHost host = new ClusterHost();
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            answers.println(host.answer(line.split(" ")));
            answers.flush();
        }
        Runtime.getRuntime().halt(0);
    }

    private String answer(String[] request) {
        try {
            return "ok " + serve(request[0], request[1], request.length > 2 ? Integer.parseInt(request[2]) : 0);
        } catch (IOException | RuntimeException e) {
            e.printStackTrace(System.err);
            return "failed " + e.toString().replace('\n', ' ');
        }
    }

    private String serve(String request, String folder, int number) throws IOException {
        return switch (request) {
            case "open" -> {
                clusters.put(folder, new HostedCluster(Path.of(folder), number));
                yield find(folder).clusterId();
            }
            case "start" -> {
                find(folder).start(number);
                yield "";
            }
            case "stop" -> {
                find(folder).stop(number);
                yield "";
            }
            case "close" -> {
                find(folder).close();
                clusters.remove(folder);
                yield "";
            }
            case "listeners" -> find(folder).listeners(number);
            case "http" -> find(folder).httpUrl(number);
            case "image" -> find(folder).image(number);
            default -> throw new IllegalArgumentException("unknown request " + request);
        };
    }

    private HostedCluster find(String folder) {
        return requireNonNull(clusters.get(folder), "no cluster in " + folder);
    }
}
