// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.broker.InstalledFeatures;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.TextFiles;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.protocol.KafkaServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.raft.MetadataLogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node's checked configuration. Immutable. All failures are INVALID and name the key. */
public final class ServerConfig {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConfig.class);

    private static final String ADVERTISED = "advertised.listeners";
    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";

    private static final Pattern HTTP_SCHEME = Pattern.compile("^https?://", Pattern.CASE_INSENSITIVE);

    private static final long MIN_TAKEOVER_GRACE_MS = 600_000;

    /** A hundred years. */
    private static final long NEVER_MS = Duration.ofDays(36_525).toMillis();

    private final KafkaSettings kafka;
    private final WalSettings wal;
    private final QuorumSettings quorum;
    private final Map<String, String> values;
    private final String httpListener;
    private final String registryListener;
    private final Optional<AuthorizerSettings> authorizer;

    private final List<String> notes;
    private final List<String> faults = new ArrayList<>();
    private final RenewableValues renewable;
    private final Map<String, Integer> secondPorts;

    private ServerConfig(Map<String, String> values, RenewableValues renewable) {
        this(values, renewable, Map.of());
    }

    private ServerConfig(Map<String, String> values, RenewableValues renewable, Map<String, Integer> secondPorts) {
        this.secondPorts = Map.copyOf(secondPorts);
        this.renewable = renewable;
        KeyCheck.Result keys = KeyCheck.check(values, knownKeys());
        faults.addAll(keys.misspellings());
        List<String> all = new ArrayList<>(keys.notes());
        this.values = Map.copyOf(values);
        FormerKeys.requireQuorum(values);
        Map<String, String> parsed = WalKeys.completed(GuardPlugins.withoutMissing(values));
        ValueCheck.check(parsed, KafkaSettings.DEFINITION.configKeys());
        try {
            this.kafka = new KafkaSettings(parsed);
            TopicDefaults.check(List.of(values));
        } catch (ConfigException e) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid configuration: " + e.getMessage(), e);
        }
        if (kafka.nodeId() < 0) {
            throw new FreshetException(ErrorKind.INVALID, "node.id must be set to a non-negative integer");
        }
        this.quorum = QuorumSettings.of(
                kafka,
                endpoints(SocketServerConfigs.LISTENERS_CONFIG),
                advertises() ? endpoints(ADVERTISED) : List.of());
        checkListeners();
        all.addAll(new ListenerReferences(
                        values,
                        endpoints(SocketServerConfigs.LISTENERS_CONFIG),
                        kafka.controllerListenerNames(),
                        quorum.isBroker())
                .check(advertises() ? endpoints(ADVERTISED) : List.of()));
        boolean hasPeers = quorum.bootstrapServers().size() > 1 || !quorum.isBroker() || !quorum.isController();
        this.wal = WalSettings.of(
                kafka,
                storageUri(),
                hasPeers
                        && WalKeys.set(values, WalKeys.WAL_LANE, WalKeys.WAL_LANES)
                                .isEmpty());
        List.of(WalKeys.S3, WalKeys.EXPRESS).forEach(lane -> wal.pacing(kafka, lane));
        checkTakeover();
        this.httpListener = httpAddress(FreshetKeys.HTTP_LISTENER);
        this.registryListener = httpAddress(FreshetKeys.REGISTRY_LISTENER);
        checkRegistryListener();
        this.authorizer = AuthorizerSettings.of(values);
        InstalledFeatures.ALL.forEach(feature -> all.addAll(feature.validate(kafka)));
        authorizer.ifPresent(settings -> settings.checkNodes(quorum));
        all.addAll(ConfigWarnings.of(kafka, values));
        ConfigWarnings.ofQuorum(quorum, controllerPeers()).ifPresent(all::add);
        this.notes = List.copyOf(all);
    }

    private static Set<String> knownKeys() {
        Set<String> known = new HashSet<>(KafkaSettings.DEFINITION.names());
        known.addAll(AuthorizerSettings.KEYS);
        return known;
    }

    private String httpAddress(String key) {
        String configured = HTTP_SCHEME.matcher(kafka.getString(key).trim()).replaceFirst("");
        return configured.isEmpty() ? "" : ListenerCheck.bindable(key, configured);
    }

    private void checkRegistryListener() {
        if (isHttpSecured() && hasScheme(FreshetKeys.REGISTRY_LISTENER, "http://")) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "registry.listener starts with http://, but it must use TLS because http.listener does;"
                            + " change it to https://");
        }
    }

    private boolean hasScheme(String key, String scheme) {
        return kafka.getString(key).trim().toLowerCase(Locale.ROOT).startsWith(scheme);
    }

    /** Checks and types {@code values}, in the form of a server.properties file. */
    public static ServerConfig of(Map<String, String> values) {
        return LiteralValues.explaining(
                values, () -> new ServerConfig(ConfigVariables.resolve(values), RenewableValues.of(values)));
    }

    /** The same, for a server in this process: memory budgets that {@code values} leave open fit its direct memory. */
    public static ServerConfig forThisProcess(Map<String, String> values) {
        long directBytes = KafkaServerConfig.Limits.directMemoryBytes();
        long scale = ScaledDefaults.scale(
                Long.getLong("freshet.memory.scale", 1), Runtime.getRuntime().maxMemory(), directBytes);
        ServerConfig config = LiteralValues.explaining(
                values,
                () -> scale > 1
                        ? withScale(values, scale, directBytes)
                        : withMemory(values, directBytes, Long.getLong("freshet.table.writer.heap.mib")));
        config.notes.forEach(LOG::warn);
        return config;
    }

    /** {@code wal.partition.bytes}. By default, a partition can still fill a WAL whose capacity was configured. */
    public long partitionBytes() {
        long limitBytes = kafka().getLong(WalKeys.WAL_PARTITION_BYTES);
        if (values().containsKey(WalKeys.WAL_PARTITION_BYTES)) {
            return limitBytes;
        }
        return wal().lanes().stream()
                .filter(lane -> !lane.equals(WalKeys.BLOCK))
                .mapToLong(wal()::capacityBytes)
                .reduce(
                        Math.min(limitBytes, Math.max(WalKeys.MIN_PARTITION_BYTES, tailCacheBytes() / 5 * 4)),
                        Math::max);
    }

    /** For a process with {@code scale} times the usual memory. */
    static ServerConfig withScale(Map<String, String> values, long scale, long directMemoryBytes) {
        Map<String, String> configured = ConfigVariables.resolve(values);
        RenewableValues renewable = RenewableValues.of(values);
        ServerConfig config = new ServerConfig(ScaledDefaults.addTo(configured, scale), renewable);
        return configured.containsKey(FreshetKeys.CACHE_TAIL_BYTES)
                ? config
                : new ServerConfig(ScaledDefaults.withWalCapacities(config, scale), renewable)
                        .fitExistingWal(directMemoryBytes);
    }

    /** {@code writerHeapMib} is null unless the start script has found a memory limit. */
    static ServerConfig withMemory(Map<String, String> values, long directMemoryBytes, @Nullable Long writerHeapMib) {
        Map<String, String> configured = ConfigVariables.resolve(values);
        Map<String, String> all = MemoryDefaults.addTo(configured, directMemoryBytes, writerHeapMib);
        ServerConfig config = new ServerConfig(all, RenewableValues.of(values));
        return configured.containsKey(FreshetKeys.CACHE_TAIL_BYTES) ? config : config.fitExistingWal(directMemoryBytes);
    }

    private ServerConfig fitExistingWal(long directMemoryBytes) {
        long tailBytes = MemoryDefaults.tailForExistingWal(this, directMemoryBytes);
        if (tailBytes == tailCacheBytes()) {
            return this;
        }
        Map<String, String> all = new HashMap<>(values);
        all.put(FreshetKeys.CACHE_TAIL_BYTES, Long.toString(tailBytes));
        return new ServerConfig(all, renewable);
    }

    /** Reads {@code file}, for a server in this process; {@code overrides} win over it. */
    public static ServerConfig load(Path file, Map<String, String> overrides) {
        Map<String, String> values = new TreeMap<>(TextFiles.readProperties(file));
        values.putAll(overrides);
        return forThisProcess(values);
    }

    /** All brokers must look for a block WAL where its owner writes it, and must have the time to bring it in. */
    private void checkTakeover() {
        Optional<Path> own = walPathOf(nodeId());
        if (own.isEmpty()) {
            return;
        }
        String configured = WalKeys.WAL_TAKEOVER_PATH + "=" + kafka.getString(WalKeys.WAL_TAKEOVER_PATH);
        if (!configured.contains(WalKeys.TAKEOVER_BROKER)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    configured + " has no placeholder for the broker id. Add " + WalKeys.TAKEOVER_BROKER
                            + " to the path, for example /wals/{broker}.wal.");
        }
        if (wal.runs(WalKeys.BLOCK) && !own.get().equals(walPath())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Other brokers would look for this broker's block WAL at " + own.get() + " (" + configured
                            + "), but this broker writes it to " + walPath() + ". Remove " + FreshetKeys.WAL_PATH
                            + " from the configuration.");
        }
        long graceMs = kafka.getLong(FreshetKeys.STORAGE_ORPHAN_GRACE_MS);
        if (graceMs < MIN_TAKEOVER_GRACE_MS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    FreshetKeys.STORAGE_ORPHAN_GRACE_MS + "=" + graceMs
                            + " is too short to recover the WALs of other brokers, which " + configured
                            + " enables. Increase it to at least "
                            + MIN_TAKEOVER_GRACE_MS + ".");
        }
    }

    private void checkListeners() {
        if (quorum.isBroker() && clientListeners().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "listeners contains no client listener. Add one, for example"
                            + " listeners=PLAINTEXT://localhost:9092.");
        }
        if (quorum.isBroker()) {
            brokerPeers();
        }
    }

    /** Where brokers reach each other: the listener that is meant for them, or the first one if none of that name is there. */
    public PeerListener brokerPeers() {
        String wanted = kafka.interBrokerListenerName().value();
        List<Endpoint> listeners = clientListeners();
        Endpoint chosen = listeners.stream()
                .filter(endpoint -> endpoint.listener().equals(wanted))
                .findFirst()
                .orElse(listeners.get(0));
        boolean isNamed = !values.getOrDefault(INTER_BROKER_LISTENER, "").isBlank();
        if (isNamed && !chosen.listener().equals(wanted)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    INTER_BROKER_LISTENER + "=" + wanted
                            + " is not one of the broker listeners. It must be one of "
                            + listeners.stream().map(Endpoint::listener).toList());
        }
        return new PeerListener(
                chosen.listener(),
                chosen.securityProtocol(),
                kafka.getString(BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG));
    }

    /** Where this node reaches the quorum's controllers. */
    public PeerListener controllerPeers() {
        String name = quorum.listenerName();
        return new PeerListener(
                name,
                kafka.effectiveListenerSecurityProtocolMap()
                        .getOrDefault(new ListenerName(name), SecurityProtocol.PLAINTEXT),
                kafka.getString(KRaftConfigs.SASL_MECHANISM_CONTROLLER_PROTOCOL_CONFIG));
    }

    /** This node's part in the metadata quorum. */
    public QuorumSettings quorum() {
        return quorum;
    }

    /** Where the other controllers reach this one, an empty or unspecified host made this machine's name. */
    public String advertisedControllerHost() {
        return advertisedHost(quorum.advertisedHost());
    }

    /** Kafka's typed view. */
    public KafkaSettings kafka() {
        return kafka;
    }

    /** How Kafka's authorizer is set; empty if everybody may do everything. */
    public Optional<AuthorizerSettings> authorizer() {
        return authorizer;
    }

    /** Settings that were taken and have no effect, or another one than in Kafka; a sentence each. */
    List<String> notes() {
        return notes;
    }

    /** The {@link ConfigFaults} that the constructor's checks have found. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    /** The unparsed values from the file and the overrides. */
    public Map<String, String> values() {
        return values;
    }

    /** The values that are read from their config providers again while the node runs. */
    public RenewableValues renewable() {
        return renewable;
    }

    public int nodeId() {
        return kafka.nodeId();
    }

    /** First log directory: home of everything that this node keeps on a local disk. */
    public Path dataDirectory() {
        return Path.of(kafka.logDirs().get(0)).toAbsolutePath().normalize();
    }

    /** Where the metadata log lives. */
    public Path metadataDirectory() {
        String configured = kafka.getString(MetadataLogConfig.METADATA_LOG_DIR_CONFIG);
        return configured == null || configured.isEmpty() ? dataDirectory() : Path.of(configured);
    }

    /** Whether and how the metadata log is copied into the object store. */
    public MirrorMode metadataMirror() {
        return MirrorMode.valueOf(kafka.getString(FreshetKeys.METADATA_MIRROR).toUpperCase(Locale.ROOT));
    }

    public Path walPath() {
        String configured = kafka.getString(FreshetKeys.WAL_PATH);
        return configured.isEmpty()
                ? walPathOf(nodeId())
                        .orElseGet(() -> dataDirectory().resolve("wal").resolve("block.wal"))
                : Path.of(configured);
    }

    /** Where a node stores its part of the replicated WAL. Kafka's default for {@code log.dirs} is a temporary directory. */
    public Path replicaDirectory() {
        boolean hasLogDirectory = values.containsKey("log.dirs") || values.containsKey("log.dir");
        return (hasLogDirectory ? dataDirectory() : metadataDirectory())
                .resolve("wal")
                .resolve("replica-" + nodeId());
    }

    /** Holds the staged objects of any broker, on the disk of the WAL replica. */
    public Path stagingDirectory() {
        return replicaDirectory().resolveSibling("staged-" + nodeId());
    }

    /** The same node with another default WAL. Unless the lanes are configured, the S3 WAL runs beside it. */
    public ServerConfig withDefaultLane(String lane) {
        Map<String, String> all = new HashMap<>(values);
        String setting = wal.setting(lane);
        all.put(WalKeys.WAL_LANE, setting);
        all.putIfAbsent(WalKeys.WAL_LANES, lane.equals(WalKeys.S3) ? setting : setting + "," + WalKeys.S3);
        return new ServerConfig(all, renewable, secondPorts);
    }

    /** The path of another broker's block WAL, if this broker is configured to look for it. */
    public Optional<Path> walPathOf(int brokerId) {
        String configured = kafka.getString(WalKeys.WAL_TAKEOVER_PATH);
        return configured.isEmpty()
                ? Optional.empty()
                : Optional.of(Path.of(configured.replace(WalKeys.TAKEOVER_BROKER, Integer.toString(brokerId))));
    }

    /** Silence in ms after which a connection is closed; as good as never if {@code connections.max.idle.ms} is negative. */
    public long connectionsMaxIdleMs() {
        long idleMs = kafka.connectionsMaxIdleMs();
        return idleMs < 0 ? NEVER_MS : idleMs;
    }

    /** The WAL lanes. */
    public WalSettings wal() {
        return wal;
    }

    public long tailCacheBytes() {
        return kafka.getLong(FreshetKeys.CACHE_TAIL_BYTES);
    }

    /** URI of the object store. */
    public String storageUri() {
        String configured = kafka.getString(FreshetKeys.STORAGE_URI);
        return configured.isEmpty() ? dataDirectory().resolve("objects").toUri().toString() : configured;
    }

    /** Whether the object store is a directory inside the data directory. */
    public boolean isStoreInDataDirectory() {
        return storageUri().startsWith(dataDirectory().toUri().toString());
    }

    /** {@code host:port} of the HTTP listener; empty if it is switched off. */
    public String httpListener() {
        return httpListener;
    }

    /** Whether the HTTP listener speaks TLS. */
    public boolean isHttpSecured() {
        return hasScheme(FreshetKeys.HTTP_LISTENER, "https://");
    }

    /** Whether no other machine reaches the HTTP listener, if it is on. */
    public boolean isHttpForThisMachine() {
        return isOffOrLoopback(httpListener);
    }

    /** {@code host:port} of the schema registry's own listener; empty if there is none. */
    public String registryListener() {
        return quorum.isBroker() ? registryListener : "";
    }

    /** Whether the schema registry has its own listener, and that uses TLS. */
    public boolean isRegistrySecured() {
        return !registryListener().isEmpty()
                && (isHttpSecured() || hasScheme(FreshetKeys.REGISTRY_LISTENER, "https://"));
    }

    /** Whether no other machine reaches the schema registry's own listener, if there is one. */
    public boolean isRegistryForThisMachine() {
        return isOffOrLoopback(registryListener());
    }

    private static boolean isOffOrLoopback(String listener) {
        return listener.isEmpty() || isLoopback(listener.substring(0, listener.lastIndexOf(':')));
    }

    /** Whether all client listeners are PLAINTEXT, and other machines reach one of them. */
    public boolean isKafkaOpenToOthers() {
        List<Endpoint> listeners = clientListeners();
        return listeners.stream().allMatch(listener -> listener.securityProtocol() == SecurityProtocol.PLAINTEXT)
                && listeners.stream().anyMatch(listener -> !isLoopback(listener.host()));
    }

    private static boolean isLoopback(@Nullable String host) {
        if (host == null || host.isEmpty()) {
            return false;
        }
        InetSocketAddress address = new InetSocketAddress(host, 0);
        return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    /** Listeners for clients: all but the controllers'. Hosts are as written (empty: all interfaces). */
    public List<Endpoint> clientListeners() {
        return endpoints(SocketServerConfigs.LISTENERS_CONFIG).stream()
                .filter(endpoint -> !kafka.controllerListenerNames().contains(endpoint.listener()))
                .toList();
    }

    /** By listener name, another port on which a client listener accepts connections if that port is available. */
    public Map<String, Integer> secondPorts() {
        return secondPorts;
    }

    public ServerConfig withSecondPorts(Map<String, Integer> ports) {
        return ports.equals(secondPorts) ? this : new ServerConfig(values, renewable, ports);
    }

    /**
     * The endpoints to advertise to clients, given the ports that were actually bound.
     *
     * @param boundPorts listener name to port
     */
    public List<Endpoint> advertisedListeners(Map<String, Integer> boundPorts) {
        List<Endpoint> source = advertises() ? endpoints(ADVERTISED) : clientListeners();
        return source.stream()
                .filter(endpoint -> boundPorts.containsKey(endpoint.listener()))
                .map(endpoint -> new Endpoint(
                        endpoint.listener(),
                        endpoint.securityProtocol(),
                        advertisedHost(endpoint.host()),
                        endpoint.port() == 0 ? boundPorts.getOrDefault(endpoint.listener(), 0) : endpoint.port()))
                .toList();
    }

    /** Where other nodes reach each controller listener that this node binds. */
    public List<Endpoint> advertisedControllerListeners() {
        return quorum.advertised().stream()
                .map(reported -> new Endpoint(
                        reported.listener(),
                        reported.securityProtocol(),
                        advertisedHost(reported.host()),
                        reported.port()))
                .toList();
    }

    private boolean advertises() {
        return !kafka.originals().getOrDefault(ADVERTISED, "").toString().isBlank();
    }

    private List<Endpoint> endpoints(String key) {
        try {
            Map<ListenerName, SecurityProtocol> protocols = kafka.effectiveListenerSecurityProtocolMap();
            ListenerCheck.check(
                    key,
                    kafka.getList(key),
                    protocols.keySet().stream().map(ListenerName::value).collect(Collectors.toSet()));
            boolean requireDistinctPorts = !key.equals(ADVERTISED);
            return org.apache.kafka.server.config.AbstractKafkaConfig.listenerListToEndPoints(
                    kafka.getList(key), protocols, requireDistinctPorts);
        } catch (IllegalArgumentException | ConfigException e) {
            throw new FreshetException(ErrorKind.INVALID, key + " cannot be parsed: " + e.getMessage(), e);
        }
    }

    private static String advertisedHost(String host) {
        if (host != null && !host.isEmpty() && !host.equals("0.0.0.0") && !host.equals("::")) {
            return host;
        }
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
