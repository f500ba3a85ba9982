// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.api.Rights;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.TableKeys;
import io.freshet.broker.console.ClusterPages;
import io.freshet.broker.console.NodeAnswers;
import io.freshet.broker.console.Payloads;
import io.freshet.broker.console.RecordSender;
import io.freshet.broker.http.HttpGate;
import io.freshet.broker.http.LoginPage;
import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.broker.peers.QuestionApi;
import io.freshet.broker.table.TableEngines;
import io.freshet.common.runtime.Threads;
import io.freshet.console.ConsoleServer;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.protocol.ConnectedClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.raft.KRaftConfigs;

/** Connects the console's pages with what they show, on this broker and on others. Nothing is asked, and no thread runs, until somebody looks. */
final class ConsoleWiring {
    /** Of those that make pages, and again of those that look things up for them, here and for other brokers. */
    private static final int THREADS = 2;

    private static final int QUEUE = 256;
    private static final int QUESTIONS_IN_FLIGHT = 16;

    private final ServerConfig config;
    private final Runtime runtime;
    private final ExecutorService answerers;
    private final ClusterPages pages;
    private volatile String bootstrap = "";

    ConsoleWiring(
            ServerConfig config, Runtime runtime, Optional<ConsoleServer> console, HttpGate gate, OpenedParts opened) {
        this.config = config;
        this.runtime = runtime;
        ExecutorService executor = Threads.pool("freshet-console-pages", THREADS, QUEUE);
        opened.add("console pages", () -> Threads.stop(executor, Duration.ofSeconds(5)));
        this.answerers = Threads.pool("freshet-console-answers", THREADS, QUEUE);
        opened.add("answers for consoles", () -> Threads.stop(answerers, Duration.ofSeconds(5)));
        this.pages = new ClusterPages(executor, gate::viewer);
        LoginPage login = new LoginPage(gate, config.nodeId(), () -> bootstrap);
        console.ifPresent(server -> {
            pages.addTo(server.routes());
            login.addTo(server.routes());
        });
    }

    /** What the pages need of a broker that has started. */
    record Started(
            MetadataNode metadata,
            MetadataWiring quorum,
            KafkaWiring kafka,
            Partitions partitions,
            Supplier<CompletableFuture<List<GroupLag>>> groups,
            Supplier<List<String>> complaints,
            Supplier<List<ConnectedClient>> clients,
            String bootstrap,
            Supplier<Map<String, Object>> clientSettings,
            CostWiring cost) {}

    /** Topics may name a schema registry for their tables, which then is that of the console, too. */
    private Payloads payloads(MetadataNode metadata, String topic) {
        String usual =
                config.kafka().getPassword(FreshetKeys.CONSOLE_SCHEMA_REGISTRY).value();
        String registry = metadata.image()
                .configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .getOrDefault(TableKeys.SCHEMA_REGISTRY, usual);
        return new Payloads(registry, TableEngines::texts, false);
    }

    /** Answers other brokers from now on, and serves the pages. Returns the way to all brokers. */
    Peers start(Started broker, OpenedParts opened) {
        NodeAnswers answers = opened.add(
                "console answers",
                NodeAnswers.start(
                        new NodeAnswers.Sources(
                                config.nodeId(),
                                broker.metadata,
                                broker.partitions::open,
                                broker.partitions::log,
                                broker.kafka.traffic()::all,
                                broker.groups,
                                broker.clients,
                                broker.complaints,
                                topic -> payloads(broker.metadata, topic),
                                runtime.meters(),
                                answerers,
                                runtime.clock()),
                        runtime.scheduler()));
        Function<Question, CompletableFuture<Object>> all = broker.cost.besides(answers::answer);
        new QuestionApi(all).register(broker.kafka.router());
        PeerListener listener = config.brokerPeers();
        Peers peers = opened.add(
                "console questions",
                new Peers(
                        new Peers.Self(config.nodeId(), listener.name(), all),
                        broker.metadata,
                        runtime.scheduler(),
                        () -> PeerRequests.openUnlisted(
                                PeerConnections.to(listener, config.kafka()),
                                "console-" + config.nodeId(),
                                QUESTIONS_IN_FLIGHT,
                                runtime.clock())));
        bootstrap = broker.bootstrap;
        pages.serve(new ClusterPages.Sources(
                broker.metadata,
                answers,
                peers,
                opened.add("console sender", new RecordSender(broker.clientSettings)),
                broker.quorum::describeQuorum,
                config.nodeId(),
                broker.bootstrap,
                broker.quorum.rights() != Rights.ALL,
                config.kafka().getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG),
                runtime.clock(),
                runtime.scheduler()));
        return peers;
    }
}
