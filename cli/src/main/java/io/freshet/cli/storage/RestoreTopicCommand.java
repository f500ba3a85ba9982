// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.backup.TopicRestore;
import io.freshet.server.inspect.StorageResponses;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet storage restore-topic}: copies one topic from a backup into a running cluster. */
@Command(
        name = "restore-topic",
        description = {
            "Restores one topic from a backup into a running cluster, with its configuration and its records at their offsets.",
            "The topic appears only when it is complete, and has unlimited retention. The exit code is 3 if a damaged backup was restored with --accept-loss."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RestoreTopicCommand implements Callable<Integer> {
    private static final int RESTORED_WITH_LOSS = 3;

    @Parameters(paramLabel = "NAME", description = "The topic's name in the backup.")
    String topic;

    @Option(names = "--from", required = true, paramLabel = "URI", description = "The backup.")
    String from;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "Ignore the points after this time, such as 2026-01-31T09:30:00Z. The newest remaining point that has the topic is used.")
    @Nullable
    OffsetDateTime at;

    @Option(names = "--as", paramLabel = "OTHER", description = "Restore it under another name.")
    @Nullable
    String as;

    @Option(names = "--accept-loss", description = "Leave a gap where the backup is damaged.")
    boolean acceptLoss;

    @Mixin
    NodeOption nodeOption;

    @Mixin
    StoreOption storeOption;

    @Mixin
    CommandOutput print;

    @SuppressWarnings("NullAway.Init")
    RestoreTopicCommand() {}

    @Override
    public Integer call() {
        TopicRestore.Report report = restore();
        print.text(
                "Restored topic %s from the point %s, with %d partitions and %d bytes.",
                report.topic(),
                Instant.ofEpochMilli(report.pointTimeMs()),
                report.endOffsets().size(),
                report.sizeBytes());
        report.lost().forEach(lost -> print.text("Lost, because the backup is damaged: %s", lost));
        report.notes().forEach(print::text);
        print.text("Group offsets are not restored. Set them with bin/kafka-consumer-groups.sh --reset-offsets.");
        print.json(report);
        return report.lost().isEmpty() ? 0 : RESTORED_WITH_LOSS;
    }

    private TopicRestore.Report restore() {
        NodeClient node = nodeOption.client();
        StorageResponses.Overview overview = node.overview();
        try (OpenStore store = OpenStore.open(storeOption.uriOr(overview.storageUri()));
                OpenStore backup = OpenStore.open(from);
                ScratchDirectory scratch = ScratchDirectory.create()) {
            TopicRestore.Options options = new TopicRestore.Options(
                    topic,
                    as == null ? topic : as,
                    at == null ? Long.MAX_VALUE : at.toInstant().toEpochMilli(),
                    acceptLoss,
                    scratch.path());
            return new TopicRestore(node, backup, store, options, print::progress).run(overview.clusterId());
        }
    }
}
