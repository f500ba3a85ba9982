// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.IndexStatus;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table reindex}: discards the key index of an upsert table. */
@Command(
        name = "reindex",
        description = "Discards the key index of an upsert table. The publisher rebuilds it from the table before its"
                + " next commit. The table's rows do not change.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ReindexCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "The topic of the table.")
    String topic;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = InfoCommand.LOCAL,
            description = "The HTTP listener of any broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Mixin
    HttpAuthenticationOptions authentication;

    @SuppressWarnings("NullAway.Init")
    ReindexCommand() {}

    @Override
    public Integer call() {
        IndexStatus status = new ClusterIndexes(http, authentication, print::progress).discard(topic);
        if (status.state() != IndexStatus.State.discarded) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE, "Failed to discard the key index of " + topic + ": " + status.reason());
        }
        print.text("Discarded the key index of %s; the publisher rebuilds it before its next commit", topic);
        print.json(Map.of("topic", topic, "discarded", true));
        return 0;
    }
}
