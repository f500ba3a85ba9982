// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.tables.api.TableKeys;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table pause}: brokers leave a table as it is. */
@Command(
        name = "pause",
        description = {
            "Pauses publishing and maintenance of a topic's table until freshet table resume. The topic stays"
                    + " available, and retention keeps unpublished records.",
            "Records that the publisher has already read are still committed."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class PauseCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    TopicOptions topic;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "The reason for the pause, shown in the table's status.")
    String reason;

    @SuppressWarnings("NullAway.Init")
    PauseCommand() {}

    @Override
    public Integer call() {
        try (TopicTables tables = new TopicTables(topic.settings())) {
            String before = tables.get(topic.topic).settings().getOrDefault(TableKeys.PAUSE, "");
            String why = reason.strip().replaceAll("\\s+", " ");
            String now = "since " + Instant.now().truncatedTo(ChronoUnit.SECONDS) + (why.isEmpty() ? "" : ": " + why);
            if (before.isBlank()) {
                tables.set(topic.topic, TableKeys.PAUSE, now);
                print.text("The table of %s is paused", topic.topic);
            } else {
                print.text("The table of %s is already paused, %s", topic.topic, before);
            }
            print.json(Map.of("topic", topic.topic, "paused", before.isBlank() ? now : before));
        }
        return 0;
    }
}
