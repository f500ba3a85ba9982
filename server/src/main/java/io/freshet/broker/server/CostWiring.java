// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.cost.CostPage;
import io.freshet.broker.cost.CostPrices;
import io.freshet.broker.cost.UseMeter;
import io.freshet.broker.http.Viewer;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.console.ConsoleServer;
import io.freshet.console.WebRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Measures this broker's use of the store, tells other brokers of it, and serves the page of costs. */
final class CostWiring {
    private static final int WAITING_QUESTIONS = 16;

    private final ServerConfig config;
    private final UseMeter meter;
    private final ExecutorService thread = Threads.pool("freshet-cost", 1, WAITING_QUESTIONS);

    /** Begins to measure. */
    CostWiring(ServerConfig config, Runtime runtime, KafkaWiring kafka, Partitions partitions, OpenedParts opened) {
        this.config = config;
        this.meter = opened.add(
                "use of storage",
                new UseMeter(
                        new UseMeter.Sources(
                                config.nodeId(),
                                runtime.meters(),
                                kafka.traffic(),
                                partitions::open,
                                kafka::configOf,
                                config.kafka().getInt(WalKeys.WAL_S3_BATCH_BYTES),
                                config.kafka().getInt(WalKeys.WAL_S3_BATCH_AGE_MAX_MS),
                                runtime.clock()),
                        runtime.scheduler()));
        opened.add("questions about use", () -> Threads.stop(thread, Duration.ofSeconds(5)));
    }

    /** Answers what brokers ask each other about cost; all else is for {@code others}. */
    Function<Question, CompletableFuture<Object>> besides(Function<Question, CompletableFuture<Object>> others) {
        return question -> question.about().equals(CostPage.QUESTION) ? use() : others.apply(question);
    }

    private CompletableFuture<Object> use() {
        try {
            return CompletableFuture.supplyAsync(meter::read, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.THROTTLED, "Too many questions to this broker at once; retry", e));
        }
    }

    /** From now on the page is there. */
    void serve(Optional<ConsoleServer> console, Peers peers, Function<WebRequest, Viewer> viewers) {
        CostPage page = new CostPage(peers, CostPrices.of(config.kafka()), viewers);
        console.ifPresent(server -> server.routes().add(CostPage.PATH, page));
    }
}
