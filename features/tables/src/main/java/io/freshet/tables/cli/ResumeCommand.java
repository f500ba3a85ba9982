// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.tables.api.TableKeys;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code freshet table resume}: a paused table goes on. */
@Command(
        name = "resume",
        description =
                "Resumes publishing of a paused table from its committed offsets. Each record is published exactly"
                        + " once.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ResumeCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    TopicOptions topic;

    @SuppressWarnings("NullAway.Init")
    ResumeCommand() {}

    @Override
    public Integer call() {
        try (TopicTables tables = new TopicTables(topic.settings())) {
            Map<String, String> settings = tables.get(topic.topic).settings();
            String before = settings.getOrDefault(TableKeys.PAUSE, "");
            if (before.isBlank()) {
                // Any change of its settings retries a table that has paused itself, and an empty value is no pause.
                tables.set(topic.topic, TableKeys.PAUSE, settings.containsKey(TableKeys.PAUSE) ? null : "");
                print.text(
                        "The table of %s was not paused by an operator; see freshet table info for its status. If an error has paused it, it is retried now",
                        topic.topic);
            } else {
                tables.set(topic.topic, TableKeys.PAUSE, null);
                print.text("Resumed the table of %s; it was paused %s", topic.topic, before);
            }
            print.json(Map.of("topic", topic.topic, "wasPaused", before));
        }
        return 0;
    }
}
