// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.partition.UndoAccess;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.objectstore.ObjectStores;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.ExecutorService;

/** Starts a broker's undo work, commands and metrics. */
public final class UndoService {
    private static final int MAX_WAITING_COMMANDS = 64;
    private static final String DIRECTORY_SCHEME = "file://";

    private UndoService() {}

    public static void start(FeatureContext context, OpenedParts opened) {
        MetadataNode metadata = context.metadata();
        UndoWork work = opened.add(
                "undo",
                new UndoWork(
                        metadata,
                        context.topics().partitions()::open,
                        UndoAccess.of(metadata, context.topics().configs()).defaults(),
                        context.config().kafka().getLong(FreshetKeys.STORAGE_ERASURE_DEADLINE_MS),
                        context.services().clock(),
                        context.services().scheduler()));
        metadata.addListener(work);
        context.topics().retentionGuards().add(partition -> work.hasReportedDefaults() ? Long.MAX_VALUE : 0);
        ExecutorService thread = Threads.pool("freshet-undo", 1, MAX_WAITING_COMMANDS);
        opened.add("undo commands", () -> Threads.stop(thread, Duration.ofSeconds(10)));
        new UndoCommands(context, thread).register();
        String location = ObjectStores.address(context.config().storageUri()).location();
        if (location.startsWith(DIRECTORY_SCHEME)) {
            DiskGuard guard = new DiskGuard(context, new File(location.substring(DIRECTORY_SCHEME.length())), thread);
            opened.add(
                    "undo disk guard",
                    context.services().scheduler().scheduleRepeatedly(DiskGuard.INTERVAL_MS, guard::tick)::cancel);
        }
        MeterRegistry meters = context.services().meters();
        Gauge.builder(
                        "freshet.undo.topics",
                        () -> metadata.undo().all(DeletedTopic.class).count())
                .register(meters);
        Gauge.builder(
                        "freshet.undo.kept.bytes",
                        () -> metadata.undo()
                                .all(DeletedTopic.class)
                                .mapToLong(DeletedTopic::sizeBytes)
                                .sum())
                .tag("kind", "topics")
                .register(meters);
        Gauge.builder(
                        "freshet.undo.kept.bytes",
                        () -> UndoReport.of(metadata, topic -> true).recordBytes())
                .tag("kind", "records")
                .register(meters);
    }
}
