// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.Restore;
import io.freshet.recovery.RestoreReport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage restore}: creates a node's metadata directory from the metadata mirror. */
@Command(
        name = "restore",
        description = {
            "Restores a node's metadata directory from the metadata mirror in the object store, after the quorum was lost.",
            "Stop all controllers, run this command on each node in place of kafka-storage.sh format, and start the nodes."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node's server.properties file.")
    Path config;

    @Option(
            names = "--initial-controllers",
            paramLabel = "ID@HOST:PORT,...",
            description =
                    "The voters of the restored quorum, the same on every node (default: controller.quorum.voters if it is set, otherwise the lost quorum's voters).")
    @Nullable
    String initialControllers;

    @Option(
            names = "--accept-loss",
            description = "Restore even if the mirror lacks the metadata of stored records, which are then discarded.")
    boolean acceptLoss;

    @Option(
            names = "--assume-stopped",
            description =
                    "Skip the check that no controller accepts connections, for example behind a proxy. Restore all voters before you start any.")
    boolean assumeStopped;

    @Mixin
    WalStoreOption walStores;

    @SuppressWarnings("NullAway.Init")
    RestoreCommand() {}

    @Override
    public Integer call() {
        ServerConfig server = ServerConfig.load(config, Map.of());
        Restore.Options options = new Restore.Options(voters(), acceptLoss, assumeStopped, walStores.options());
        Restore.Result result;
        try (OpenStore store = OpenStore.open(server.storageUri())) {
            result = new Restore(server, store, options).run();
        }
        RestoreReport report = result.report();
        if (report == null) {
            print.text(
                    "Formatted %s for node %d of cluster %s. The node gets the metadata from the quorum.",
                    server.metadataDirectory(), result.nodeId(), result.clusterId());
        } else {
            print.text(
                    "Restored %s for node %d of cluster %s.",
                    server.metadataDirectory(), result.nodeId(), result.clusterId());
            print.text("Voters: %s", result.voters());
            describe(report);
        }
        print.text("Next: restore the other nodes, and start each with bin/freshet-server-start.sh.");
        print.json(result);
        return 0;
    }

    private List<Voter> voters() {
        try {
            return initialControllers == null ? List.of() : Voter.parseAddresses(initialControllers);
        } catch (IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid --initial-controllers '" + initialControllers
                            + "'; expected a comma-separated list of id@host:port",
                    e);
        }
    }

    private void describe(RestoreReport report) {
        print.text(
                "The mirror ends at %s, with %d topics, %d users, %d ACLs and %d quotas. It lacks any later metadata change.",
                Instant.ofEpochMilli(report.lastChangeMs()),
                report.topics(),
                report.users(),
                report.acls(),
                report.quotas());
        print.text(
                "The brokers recover %d S3 WAL slots when they start. The mirror lacks the commits of %d uploaded objects.",
                report.walSlots(), report.uncommittedObjects());
        if (report.losses().isEmpty() && report.risks().isEmpty()) {
            print.text("No record in the object store is lost.");
        }
        report.losses().forEach(loss -> print.text("Lost: %s", loss));
        report.risks().forEach(risk -> print.text("Lost unless the broker's block WAL still has them: %s", risk));
        report.missingSlots()
                .forEach(key -> print.text(
                        "Before you start the nodes, run once: bin/freshet storage end-wal %s --bucket URI --accept-loss",
                        key));
        report.blockWals()
                .forEach((brokerId, wal) -> print.text(
                        "Broker %d had a block WAL, which is not in the object store. If that is lost too, start the broker with wal.block.abandon=%s",
                        brokerId, wal));
    }
}
