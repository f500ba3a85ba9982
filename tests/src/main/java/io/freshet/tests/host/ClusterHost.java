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
 * Runs clusters, controlled by lines on standard input. Each request gets a one-line response: {@code ok} with the result, or
 * {@code failed} with the reason. The process exits at the end of its input, so it never outlives its parent.
 *
 * <table>
 *   <caption>Requests; a cluster is identified by its directory, which must not contain spaces</caption>
 *   <tr><td>{@code open DIR N}</td><td>starts a cluster of N brokers with the settings in {@code DIR/server.properties}, and returns its
 *     ID</td></tr>
 *   <tr><td>{@code stop DIR ID}, {@code start DIR ID}</td><td>stops or starts a broker</td></tr>
 *   <tr><td>{@code listeners DIR ID}, {@code http DIR ID}</td><td>returns a node's addresses</td></tr>
 *   <tr><td>{@code image DIR ID}</td><td>returns a node's metadata</td></tr>
 *   <tr><td>{@code close DIR}</td><td>stops the cluster and keeps its files</td></tr>
 * </table>
 */
public final class ClusterHost {
    private final Map<String, HostedCluster> clusters = new HashMap<>();

    private ClusterHost() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream responses = System.out;
        System.setOut(System.err); // keep logs out of responses
        ClusterHost host = new ClusterHost();
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            responses.println(host.handle(line.split(" ")));
            responses.flush();
        }
        Runtime.getRuntime().halt(0);
    }

    private String handle(String[] request) {
        try {
            return "ok " + serve(request[0], request[1], request.length > 2 ? Integer.parseInt(request[2]) : 0);
        } catch (IOException | RuntimeException e) {
            e.printStackTrace(System.err);
            return "failed " + e.toString().replace('\n', ' ');
        }
    }

    private String serve(String request, String directory, int number) throws IOException {
        return switch (request) {
            case "open" -> {
                clusters.put(directory, new HostedCluster(Path.of(directory), number));
                yield find(directory).clusterId();
            }
            case "start" -> {
                find(directory).start(number);
                yield "";
            }
            case "stop" -> {
                find(directory).stop(number);
                yield "";
            }
            case "close" -> {
                find(directory).close();
                clusters.remove(directory);
                yield "";
            }
            case "listeners" -> find(directory).listeners(number);
            case "http" -> find(directory).httpUrl(number);
            case "image" -> find(directory).image(number);
            default -> throw new IllegalArgumentException("unknown request " + request);
        };
    }

    private HostedCluster find(String directory) {
        return requireNonNull(clusters.get(directory), "no cluster in " + directory);
    }
}
