// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.http.NodeEndpoint;
import io.freshet.command.local.AnyBrokerOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code freshet status}: prints {@code /api/status}. */
@Command(
        name = "status",
        description =
                "Lists the problems of the cluster and what to do about them. Exits with 0 only if there are none.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class StatusCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    AnyBrokerOptions broker;

    @Mixin
    HttpAuthenticationOptions authentication;

    @SuppressWarnings("NullAway.Init")
    public StatusCommand() {}

    @Override
    public Integer call() {
        NodeEndpoint response;
        try {
            response = NodeEndpoint.get("/api/status", broker.addresses(), authentication);
        } catch (FreshetException e) {
            return ofNodes(e);
        }
        JsonNode status = response.as(JsonNode.class);
        if (!status.path("isHealthy").isBoolean()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The response to /api/status is not the status of a cluster; specify the host:port of a broker's"
                            + " http.listener with --http");
        }
        boolean isHealthy = status.path("isHealthy").asBoolean();
        if (isHealthy) {
            print.text("The cluster is healthy.");
        }
        printProblems(status, response.address());
        for (JsonNode group : status.path("lateGroups")) {
            String name = printable(group.path("group"));
            if (group.path("offsetsOutsideLog").asLong() > 0) {
                print.text(
                        "NOTE: Group %s has a committed offset outside the log, so it may skip or repeat records. Reset its offsets.",
                        name);
            } else {
                print.text(
                        "NOTE: Group %s is %d minutes behind, with a lag of %d. Check its consumers.",
                        name,
                        Duration.ofMillis(group.path("behindMs").asLong()).toMinutes(),
                        group.path("records").asLong());
            }
        }
        print.json(status);
        return isHealthy ? 0 : 1;
    }

    /** A dedicated controller, or a broker that is starting, reports only its own problems. */
    private int ofNodes(FreshetException withoutStatus) {
        ObjectNode status = JsonNodeFactory.instance.objectNode().put("isHealthy", false);
        ArrayNode problems = status.putArray("problems");
        status.putArray("lateGroups");
        List<String> nodes = new ArrayList<>();
        for (String address : broker.addresses()) {
            try {
                JsonNode node = NodeEndpoint.get("/api/status/node", List.of(address), authentication)
                        .as(JsonNode.class);
                nodes.add(node.path("nodeId").asText());
                node.path("problems").forEach(problems::add);
                printProblems(node, address);
            } catch (FreshetException e) {
                withoutStatus.addSuppressed(e);
            }
        }
        if (nodes.isEmpty()) {
            throw withoutStatus;
        }
        print.text(
                "NOTE: Only node %s was checked%s. For the status of the cluster, specify a ready broker with --http.",
                String.join(" and node ", nodes), problems.isEmpty() ? ", which has no problems" : "");
        print.json(status);
        return 1;
    }

    private void printProblems(JsonNode status, String address) {
        for (JsonNode problem : status.path(status.has("summary") ? "summary" : "problems")) {
            print.text(
                    "%s: %s.",
                    problem.path("level").asText().equals("bad") ? "ERROR" : "WARNING",
                    printable(problem.path("what"), address));
            print.text("  %s.", printable(problem.path("advice"), address));
        }
    }

    /** A node does not know the address at which an operator reaches it. */
    private static String printable(JsonNode text, String address) {
        return printable(text).replace("--http HOST:PORT", "--http " + address);
    }

    /** A reason can quote a record. */
    private static String printable(JsonNode text) {
        return text.asText().replaceAll("\\p{Cntrl}", "?");
    }
}
