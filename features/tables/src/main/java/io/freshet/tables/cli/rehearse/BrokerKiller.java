// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.http.NodeHttp;
import io.freshet.command.rehearsal.KillCommand;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Kills a broker by a command of the user's, who alone knows how.
 *
 * @param command for the shell; null if no broker is to be killed
 * @param http whose broker is spared, since the rehearsal sees the table through it
 * @param authentication for it
 */
record BrokerKiller(@Nullable String command, String http, HttpAuthenticationOptions authentication) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The broker that serves the HTTP listener. */
    int spared() {
        if (command == null) {
            throw Outcome.leftOut("--kill-with is not specified");
        }
        String base = HttpAuthenticationOptions.url(http);
        try {
            NodeHttp.Response response = new NodeHttp(http, authentication, TIMEOUT).get("/api/storage", TIMEOUT);
            if (response.status() == 200) {
                return response.as(JsonNode.class).path("nodeId").asInt();
            }
            throw Outcome.leftOut("cannot identify the broker at " + base + ": it returned HTTP " + response.status());
        } catch (IOException e) {
            throw Outcome.failed("the broker at " + base + " did not respond: " + e.getMessage());
        } catch (FreshetException e) {
            throw e.getCause() instanceof InterruptedException
                    ? Outcome.failed("interrupted while requesting the broker ID")
                    : e;
        }
    }

    void kill(int broker) {
        new KillCommand(String.valueOf(command)).kill(broker);
    }
}
