// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.ExpressKeys;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.cli.local.LocalClusterRunner;
import io.freshet.command.local.LocalCluster;
import io.freshet.command.local.LocalClusterNode;
import io.freshet.command.local.LocalZones;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.server.BrokerServer;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.server.config.ServerConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code freshet up}: runs one automatically formatted broker and voter on this machine. */
@Command(
        name = "up",
        description =
                "Starts a broker or a local cluster on this machine. Formats the data directory on the first start.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class UpCommand implements Callable<Integer> {
    private static final int NODE_ID = 1;

    @Spec
    CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "data",
            description = "The directory for the metadata log, the write-ahead log and, without --bucket, the objects"
                    + " (default: ${DEFAULT-VALUE}).")
    Path data;

    @Option(
            names = "--port",
            paramLabel = "N",
            defaultValue = "9092",
            description = "The Kafka port on localhost; 0 selects a free port (default: ${DEFAULT-VALUE}).")
    int port;

    @Option(
            names = "--http-port",
            paramLabel = "N",
            defaultValue = "8080",
            description = "The HTTP port for the console, /livez, /readyz and /metrics; 0 selects a free port (default:"
                    + " ${DEFAULT-VALUE}).")
    int httpPort;

    @Option(
            names = "--bucket",
            paramLabel = "URI",
            description = "The object store to use instead of the local directory:"
                    + " s3://name?endpoint=…&region=…&pathStyle=true, gs://name/prefix or"
                    + " abfss://container@account.dfs.core.windows.net/prefix.")
    @Nullable
    String bucket;

    @Option(
            names = "--wal",
            paramLabel = "TYPE",
            description =
                    "The write-ahead logs to run: block, s3, both (block and s3), replicated or express. With both, topics use the block WAL unless they"
                            + " set wal.lane. With s3, no local disk is needed: an empty data directory is restored"
                            + " from the bucket. The replicated WAL needs three brokers, which is then the default of --brokers. With express, topics use the express WAL unless they set wal.lane=s3; its"
                            + " stores are three local directories, or those in --override wal.express.uris=….")
    @Nullable
    WalChoice wal;

    /** What {@code --wal} may be. */
    enum WalChoice {
        /** A local file, and nothing else. */
        block(Map.of(WalKeys.WAL_LANES, WalKeys.BLOCK, WalKeys.WAL_LANE, WalKeys.BLOCK)),
        /** The object store, which mirrors the metadata too. */
        s3(Map.of(WalKeys.WAL_LANES, WalKeys.S3, WalKeys.WAL_LANE, WalKeys.S3, FreshetKeys.METADATA_MIRROR, "sync")),
        /** The disks of a local cluster's nodes. */
        replicated(
                Map.of(WalKeys.WAL_LANES, WalKeys.REPLICATED + "," + WalKeys.S3, WalKeys.WAL_LANE, WalKeys.REPLICATED)),
        /** Three stores, with the S3 WAL as the fallback during an outage of two. */
        express(Map.of(
                WalKeys.WAL_LANES,
                WalKeys.EXPRESS + "," + WalKeys.S3,
                WalKeys.WAL_LANE,
                WalKeys.EXPRESS,
                FreshetKeys.METADATA_MIRROR,
                "sync")),
        /** Both; topics choose. */
        both(Map.of(WalKeys.WAL_LANES, WalKeys.BLOCK + "," + WalKeys.S3, WalKeys.WAL_LANE, WalKeys.BLOCK));

        private final Map<String, String> settings;

        WalChoice(Map<String, String> settings) {
            this.settings = settings;
        }
    }

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description =
                    "Run a local cluster of N broker processes that share one object store. The"
                            + " first three are voters, and the brokers use the replicated WAL. If N is less than 3, only the first is a voter, and the brokers use the S3 WAL. Free ports are selected"
                            + " unless --port and --http-port specify the first ones. A larger N adds brokers to an existing local cluster. See `freshet broker`.")
    @Nullable
    Integer brokers;

    @Option(
            names = "--zones",
            paramLabel = "NAME,...",
            description =
                    "Assign the brokers of a local cluster to these availability zones in turn, and serve clients in their own zone"
                            + " (zone.routing=on). Without --brokers, each zone gets one broker.")
    @Nullable
    String zones;

    @Option(
            names = "--secure",
            description = "Require TLS and authentication. Creates a certificate and a user, and prints the path of the"
                    + " client properties file.")
    boolean isSecure;

    @Option(
            names = "--override",
            paramLabel = "key=value",
            description = "Set any server.properties key. May be specified more than once.")
    Map<String, String> overrides = new LinkedHashMap<>();

    @SuppressWarnings("NullAway.Init")
    UpCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (brokers == null && zones != null) {
            brokers = LocalZones.parse(zones).names().size();
        }
        if (wal == WalChoice.replicated) {
            brokers = replicatedBrokers();
        }
        if (brokers != null && isSecure) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--secure supports only a single broker: omit --brokers and --zones, or see docs/guides/security.md to secure"
                            + " a cluster");
        }
        if (brokers != null) {
            return new LocalClusterRunner(cluster(brokers), out).untilStopped();
        }
        ServerConfig config = config();
        BrokerServer server = BrokerServer.startOrFormat(config);
        if (!server.origin().isEmpty()) {
            out.println(server.origin());
        }
        String authentication = isSecure ? SecureDemo.in(data).clientFile().toString() : "";
        printWelcome(out, config, server, authentication);
        return ServerRun.untilStopped(server);
    }

    private int replicatedBrokers() {
        int size = brokers == null ? WalPlacement.EXPRESS_STORES : brokers;
        if (size < WalPlacement.EXPRESS_STORES || isSecure) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--wal replicated needs at least three brokers: "
                            + (isSecure ? "omit --secure" : "specify --brokers 3") + ", or use --wal s3");
        }
        return size;
    }

    /** The local cluster of the data directory. Creates and formats the nodes that do not exist yet. */
    LocalCluster cluster(int size) {
        LocalZones wanted = zones == null ? LocalZones.NONE : LocalZones.parse(zones);
        if (zones != null && overrides.containsKey(ServerConfigs.BROKER_RACK_CONFIG)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "--zones sets broker.rack for each broker: omit --override broker.rack");
        }
        ParseResult parsed = spec.commandLine().getParseResult();
        LocalCluster.FirstPorts ports = new LocalCluster.FirstPorts(
                parsed.hasMatchedOption("--port") ? port : 0, parsed.hasMatchedOption("--http-port") ? httpPort : 0);
        if (LocalCluster.isIn(data)) {
            LocalCluster found = LocalCluster.read(data);
            int existing = found.nodes().size();
            if (size < existing) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        data + " contains a local cluster of " + existing + " brokers: specify --brokers " + existing
                                + ", or another --data directory");
            }
            if (zones != null) {
                found.requireZones(wanted, size);
            }
            warnOfIgnoredSettings(found.node(1));
            return size == existing
                    ? found
                    : format(found.growTo(size, ports, zones == null ? found.zones() : wanted), existing);
        }
        Map<String, String> settings = given();
        if (!overrides.containsKey(FreshetKeys.METADATA_MIRROR)) {
            settings.remove(FreshetKeys.METADATA_MIRROR); // a local cluster's metadata is on several nodes
        }
        enableChanges(settings);
        return format(LocalCluster.create(data, size, ports, settings, wanted), 0);
    }

    private void warnOfIgnoredSettings(LocalClusterNode node) {
        Map<String, String> ignored = given();
        ignored.entrySet().removeAll(node.settings().entrySet());
        if (!ignored.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("WARNING: The local cluster exists, so the new values of "
                            + String.join(", ", ignored.keySet()) + " are ignored. To change them, edit "
                            + node.propertiesFile() + " and the files of the other nodes.");
        }
    }

    private static LocalCluster format(LocalCluster cluster, int formattedNodes) {
        cluster.nodes().stream().skip(formattedNodes).forEach(node -> KafkaStorage.run(cluster.formatArguments(node)));
        return cluster;
    }

    private ServerConfig config() {
        Map<String, String> values = new LinkedHashMap<>(settings(data, port, httpPort));
        if (isSecure) {
            values.putAll(SecureDemo.in(data).settings(port));
        }
        values.putAll(given());
        enableChanges(values);
        return ServerConfig.forThisProcess(values);
    }

    /** The console allows changes unless its listener is overridden with one that other machines may reach. */
    private void enableChanges(Map<String, String> settings) {
        if (overrides
                .getOrDefault(FreshetKeys.HTTP_LISTENER, "localhost:0")
                .matches("(https?://)?(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+")) {
            settings.putIfAbsent("console.changes.enable", "true");
        }
    }

    /** The settings with which the options override the defaults. */
    private Map<String, String> given() {
        Map<String, String> values = new LinkedHashMap<>();
        if (bucket != null) {
            values.put(FreshetKeys.STORAGE_URI, bucket);
        }
        if (wal != null) {
            values.putAll(wal.settings);
        }
        if (wal == WalChoice.express) {
            values.put(ExpressKeys.URIS, localExpressStores());
        }
        values.putAll(overrides);
        return values;
    }

    private String localExpressStores() {
        Path home = data.toAbsolutePath().normalize();
        return Stream.of("express-a", "express-b", "express-c")
                .map(name -> home.resolve(name)
                        .toUri()
                        .toString()
                        .replaceFirst("/$", "")
                        .replace(",", "%2C"))
                .collect(Collectors.joining(","));
    }

    /** The configuration of one broker and voter with everything in {@code data}. */
    static Map<String, String> settings(Path data, int port, int httpPort) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("process.roles", "broker,controller");
        values.put("node.id", Integer.toString(NODE_ID));
        values.put("listeners", "PLAINTEXT://localhost:" + port + ",CONTROLLER://localhost:0");
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("controller.quorum.bootstrap.servers", "localhost:9093");
        values.put("log.dirs", data.toAbsolutePath().normalize().toString());
        values.put(FreshetKeys.HTTP_LISTENER, "localhost:" + httpPort);
        return values;
    }

    private static String describeWal(ServerConfig config) {
        WalSettings lanes = config.wal();
        List<String> described = new ArrayList<>();
        if (lanes.runs(WalKeys.BLOCK)) {
            described.add("block: " + config.walPath());
        }
        if (lanes.runs(WalKeys.S3)) {
            described.add("s3: " + lanes.uris().s3().stream().findFirst().orElse("in the object store"));
        }
        if (lanes.runs(WalKeys.EXPRESS)) {
            described.add("express: " + String.join(" ", lanes.uris().express()));
        }
        String defaultLane = lanes.lanes().size() > 1 ? " (topics use " + lanes.defaultLane() + " by default)" : "";
        return String.join(", ", described) + defaultLane;
    }

    /** If a node's data is stored only in the bucket, prints its location when that may be unexpected. */
    private static void printDurability(PrintWriter out, ServerConfig config) {
        boolean isInStore = !config.wal().runs(WalKeys.BLOCK) && config.metadataMirror() == MirrorMode.SYNC;
        if (isInStore && config.isStoreInDataDirectory()) {
            out.println("  NOTE            the object store is in the data directory " + config.dataDirectory()
                    + ": deleting that directory loses all data. Use --bucket to store the data off this disk.");
        } else if (isInStore && config.wal().uris().all().isEmpty()) {
            out.println("  NOTE            all data is in the object store: " + config.dataDirectory()
                    + " can be deleted while the server is stopped, and is restored on the next start.");
        }
    }

    /** @param authentication the file that clients need; empty if they need none */
    private static void printWelcome(PrintWriter out, ServerConfig config, BrokerServer server, String authentication) {
        String bootstrap = server.bootstrap() + (authentication.isEmpty() ? "" : " --command-config " + authentication);
        out.println("Freshet is up (started in " + server.startMs() + " ms). Press Ctrl-C to stop.");
        out.println("  Kafka clients   " + server.bootstrap());
        if (!authentication.isEmpty()) {
            out.println("  their settings  " + authentication + " (TLS, user " + SecureDemo.USER + ")");
        }
        server.httpUrl().ifPresent(url -> {
            out.println("  console         " + url + "/"
                    + (authentication.isEmpty()
                            ? ""
                            : " (same user; password in "
                                    + Path.of(authentication).resolveSibling(SecureDemo.PASSWORD) + ")"));
            out.println("  health, metrics " + url + "/readyz  " + url + "/metrics");
        });
        server.registryUrl().ifPresent(url -> out.println("  schema registry " + url));
        out.println("  objects         " + server.storeDescription());
        out.println("  write-ahead log " + describeWal(config));
        out.println("  metadata        " + config.metadataDirectory() + " (cluster " + server.clusterId() + ", node "
                + config.nodeId() + ", single voter)");
        printDurability(out, config);
        out.println();
        out.println("Try, in another terminal:");
        out.println("  bin/kafka-topics.sh --bootstrap-server " + bootstrap + " --create --topic hello --partitions 3");
        out.println("  bin/kafka-console-producer.sh --bootstrap-server " + bootstrap + " --topic hello");
        out.println(
                "  bin/kafka-console-consumer.sh --bootstrap-server " + bootstrap + " --topic hello --from-beginning");
        out.flush();
    }
}
