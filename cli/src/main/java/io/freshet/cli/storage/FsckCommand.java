// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.Fsck;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.Rebuild;
import io.freshet.recovery.RebuiltNode;
import io.freshet.recovery.StagedFiles;
import io.freshet.server.inspect.StorageResponses;
import io.freshet.storage.inspect.Finding;
import io.freshet.tables.api.TableBrokerKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage fsck}: verifies a running node's storage, or rebuilds the metadata of a lost quorum. */
@Command(
        name = "fsck",
        description = {
            "Verifies that the objects of a running node exist, are intact, and match the manifests.",
            "With --rebuild, reconstructs the metadata of a lost quorum from a bucket into a new data directory.",
            "It writes nothing to the bucket but the node's staged objects. Exit codes: 0 clean, 1 problems were found, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = FsckCommand.COULD_NOT_RUN)
final class FsckCommand implements Callable<Integer> {
    static final int COULD_NOT_RUN = 2;

    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption storeOption;

    @Mixin
    NodeOption nodeOption;

    @Mixin
    WalStoreOption walStores;

    @Option(names = "--deep", description = "Read all data, and verify every block and the CRC of every record batch.")
    boolean deep;

    @Option(
            names = "--threads",
            paramLabel = "N",
            defaultValue = "8",
            description = "The number of objects to read in parallel (default: ${DEFAULT-VALUE}).")
    int threads;

    @Option(names = "--rebuild", description = "Reconstruct the metadata from --bucket into --data.")
    boolean rebuild;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "With --rebuild: a new or empty data directory (default: the metadata directory of --config).")
    @Nullable
    Path data;

    @Option(
            names = "--node-id",
            paramLabel = "N",
            description =
                    "With --rebuild: the ID of the new node (default: node.id if the directory is that of --config,"
                            + " otherwise 1, the ID that freshet up uses).")
    @Nullable
    Integer nodeId;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "With --rebuild: the cluster ID (default: a new ID).")
    @Nullable
    String clusterId;

    @Option(
            names = "--map",
            paramLabel = "FILE",
            description = "With --rebuild: a JSON file that maps streams to topic partitions:"
                    + " [{\"streamId\":1,\"topic\":\"orders\",\"partition\":0}, …]. freshet storage map writes it.")
    @Nullable
    Path map;

    @Option(
            names = "--add-scram",
            paramLabel = "CREDENTIAL",
            description =
                    "With --rebuild: a SCRAM credential, such as 'SCRAM-SHA-256=[name=alice,password=secret]'. May be"
                            + " specified more than once.")
    List<String> scram = new ArrayList<>();

    @Option(
            names = "--warehouse",
            paramLabel = "URI",
            description =
                    "With --rebuild: the object store of the tables, if table.warehouse.uri differs from --bucket.")
    @Nullable
    String warehouse;

    @Option(
            names = "--accept-loss",
            description = "With --rebuild: continue even if objects are damaged or logs have gaps.")
    boolean acceptLoss;

    @SuppressWarnings("NullAway.Init")
    FsckCommand() {}

    @Override
    public Integer call() {
        try {
            return rebuild ? rebuild() : verify();
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            print.progress("freshet: " + e.getMessage());
            return COULD_NOT_RUN;
        }
    }

    private int verify() {
        NodeClient node = nodeOption.client();
        StorageResponses.Overview overview = node.overview();
        String uri = storeOption.uriOr(overview.storageUri());
        try (OpenStore store = OpenStore.open(uri)) {
            Fsck.Report report =
                    Fsck.run(node, overview, store, threads, deep, walStores.options(), new RecoveryOutput(print));
            printVerified(report, overview.orphanGraceMs());
            reportDamage(node, report);
            print.json(report);
            return report.findingCount() == 0 ? 0 : 1;
        }
    }

    /** A failure does not change the result, because fsck needs only the permission to describe the cluster. */
    private void reportDamage(NodeClient node, Fsck.Report report) {
        List<Long> objectIds = report.findings().stream()
                .filter(finding -> finding.kind() == Finding.Kind.DAMAGED || finding.kind() == Finding.Kind.MISSING)
                .map(finding -> ObjectKeys.objectId(finding.key()))
                .filter(id -> id > 0)
                .distinct()
                .toList();
        try {
            if (!objectIds.isEmpty()) {
                node.suspect(objectIds);
            }
        } catch (FreshetException e) {
            print.progress("WARNING: freshet status may not report this damage. " + e.getMessage());
        }
    }

    private void printVerified(Fsck.Report report, long orphanGraceMs) {
        print.text(
                "%d objects (%d bytes), %d streams, %d segments, %d slots of %d S3 WALs verified%s; %d retired"
                        + " objects are pending deletion, %d unknown objects are within the orphan grace period of %d"
                        + " ms",
                report.objects(),
                report.objectBytes(),
                report.streams(),
                report.segments(),
                report.slots(),
                report.wals(),
                report.deep() ? " in full" : "",
                report.retiredObjects(),
                report.youngUnknownObjects(),
                orphanGraceMs);
        if (report.warnings().isEmpty()) {
            print.text(report.findingCount() == 0 ? "Clean" : report.findingCount() + " findings");
        } else {
            print.text(
                    "%d findings, %d warnings",
                    report.findingCount(), report.warnings().size());
        }
        Set<Finding.Kind> kinds = report.findings().stream().map(Finding::kind).collect(Collectors.toSet());
        if (kinds.contains(Finding.Kind.DAMAGED) || kinds.contains(Finding.Kind.MISSING)) {
            print.text(
                    "To list the affected records, run bin/freshet storage repair%s",
                    kinds.contains(Finding.Kind.DAMAGED) ? " --deep" : "");
        }
    }

    private int rebuild() {
        Optional<ServerConfig> config = targetConfig();
        RebuiltNode node = config.map(this::configuredNode).orElseGet(this::localNode);
        String uri = storeOption.required();
        String tablesUri = Optional.ofNullable(warehouse)
                .or(() -> config.map(given -> given.kafka().getString(TableBrokerKeys.TABLE_WAREHOUSE_URI)))
                .filter(given -> !given.isEmpty())
                .orElse(uri);
        try (OpenStore store = OpenStore.open(uri)) {
            Rebuild.Options options = new Rebuild.Options(
                    node, scram, clusterId, map, acceptLoss, deep, threads, uri, tablesUri, walStores.options());
            config.ifPresent(given -> StagedFiles.upload(given.stagingDirectory(), store, print::progress));
            Rebuild.Result result = Rebuild.run(store, options, new RecoveryOutput(print));
            printFound(result.report());
            printNextStep(result, options, config);
            print.json(result.report());
            return result.report().findingCount() == 0 ? 0 : 1;
        }
    }

    /** The configuration of the node to rebuild. If --data is another directory, --config only identifies the store. */
    private Optional<ServerConfig> targetConfig() {
        return Optional.ofNullable(storeOption.config)
                .map(file -> ServerConfig.load(file, Map.of()))
                .filter(config -> data == null
                        || data.toAbsolutePath()
                                .normalize()
                                .equals(config.metadataDirectory()
                                        .toAbsolutePath()
                                        .normalize()));
    }

    private RebuiltNode configuredNode(ServerConfig config) {
        if (nodeId != null && nodeId != config.nodeId()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--node-id " + nodeId + " differs from node.id=" + config.nodeId() + " in " + storeOption.config
                            + "; omit the option, or use that node's configuration");
        }
        return RebuiltNode.of(config);
    }

    private RebuiltNode localNode() {
        if (data == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--rebuild requires --data DIR, a new directory for the metadata, or --config FILE, the node's"
                            + " server.properties");
        }
        return RebuiltNode.local(data, nodeId == null ? 1 : nodeId);
    }

    private void printFound(Rebuild.Report report) {
        for (Rebuild.RebuiltStream stream : report.streams()) {
            print.text(
                    "%s-%d: stream %d, offsets [%d, %d) in %d segments, leader epoch %d",
                    stream.topic(),
                    stream.partition(),
                    stream.streamId(),
                    stream.startOffset(),
                    stream.endOffset(),
                    stream.segments(),
                    stream.leaderEpoch());
        }
        report.tables().forEach(table -> print.text("%s: table, %s", table.name(), table.metadata()));
        print.text(
                "%d streams from %d of %d objects; %d WAL slots will be recovered when the node first starts",
                report.streams().size(), report.objectsUsed(), report.objectsRead(), report.slotsRead());
    }

    private void printNextStep(Rebuild.Result result, Rebuild.Options options, Optional<ServerConfig> config) {
        Rebuild.Report report = result.report();
        if (!report.written()) {
            print.text(
                    "Nothing was written: %d findings indicate data loss. Restore the missing objects, or retry with"
                            + " --accept-loss.",
                    report.findingCount());
            return;
        }
        print.text(
                "Wrote the metadata of cluster %s, node %d, to %s. Start with: %s",
                report.clusterId(), report.nodeId(), options.node().directory(), startCommand(result, options, config));
        print.text(
                "Topics whose retention is unknown keep all records until you set their retention.ms, retention.bytes"
                        + " and cleanup.policy. ACLs, quotas, and SCRAM users other than those of --add-scram must be re-created.");
        result.walStores()
                .forEach(
                        (uri, clusterId) -> print.text(
                                "The node reads the old WALs from %s and then deletes them.%s",
                                uri,
                                clusterId.equals(report.clusterId())
                                        ? ""
                                        : " That store belongs to cluster " + clusterId
                                                + ": set wal.s3.uri or wal.express.uris to empty buckets or prefixes before you start."));
        result.formerOwner()
                .ifPresent(id -> print.text(
                        "On startup, the node takes over the store from cluster %s, whose nodes are then rejected."
                                + " Make sure that none of them is running.",
                        id));
    }

    private String startCommand(Rebuild.Result result, Rebuild.Options options, Optional<ServerConfig> config) {
        RebuiltNode node = options.node();
        StringBuilder command = new StringBuilder();
        if (config.isPresent()) {
            command.append("bin/freshet-server-start.sh ").append(storeOption.config);
            if (!options.bucket().equals(config.get().storageUri())) {
                command.append(" --override 'storage.uri=" + options.bucket() + "'");
            }
        } else {
            command.append("bin/freshet up --data " + node.directory() + " --bucket '" + options.bucket() + "'");
            if (node.nodeId() != 1) {
                command.append(" --override node.id=").append(node.nodeId());
            }
        }
        if (warehouse != null) {
            command.append(" --override 'table.warehouse.uri=" + warehouse + "'");
        }
        return command + (result.hasMirror() ? " --override metadata.mirror=off" : "");
    }
}
