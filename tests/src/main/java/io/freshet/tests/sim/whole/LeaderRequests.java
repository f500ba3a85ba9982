// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.FreshetException;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** A client's requests to a partition leader. Requests and responses may be lost. */
record LeaderRequests(WholeCluster cluster, SimRandom random) {
    private static final long TIMEOUT_MS = 3_000;

    /** Fails with Kafka's exceptions, including TimeoutException if there is no response. */
    <T> CompletableFuture<T> send(
            TopicPartition partition, String what, Function<BrokerTransactions, CompletableFuture<T>> request) {
        World world = cluster.storage();
        CompletableFuture<T> responded = new CompletableFuture<>();
        world.process.after(
                TIMEOUT_MS, what + " times out", () -> responded.completeExceptionally(new TimeoutException(what)));
        responded.whenComplete((response, error) -> {
            if (error != null) {
                world.time.trace(world.process, () -> what + " at " + partition + " fails: " + error);
            }
        });
        boolean isRequestLost = random.chance(world.swarm.now(world.swarm.clientMessageIsLost));
        boolean isResponseLost = random.chance(world.swarm.now(world.swarm.clientMessageIsLost));
        RealStorage target = leaderOf(partition);
        if (target != null && !isRequestLost) {
            target.process()
                    .after(
                            random.between(0, 5),
                            what,
                            () -> sendRequest(target, request).whenComplete((response, error) -> {
                                if (!isResponseLost && !target.process().isDead()) {
                                    world.process.after(
                                            random.between(0, 5),
                                            what + " answer",
                                            () -> complete(responded, response, error));
                                }
                            }));
        }
        return responded;
    }

    private @Nullable RealStorage leaderOf(TopicPartition partition) {
        TopicImage topic = cluster.image().topics().getTopic(partition.topic());
        PartitionRegistration known = topic == null ? null : topic.partitions().get(partition.partition());
        return known == null ? null : cluster.serving(known.leader);
    }

    private static <T> CompletableFuture<T> sendRequest(
            RealStorage target, Function<BrokerTransactions, CompletableFuture<T>> request) {
        BrokerTransactions transactions = target.transactions();
        if (transactions == null) {
            return CompletableFuture.failedFuture(new NotLeaderOrFollowerException("Nothing is served"));
        }
        try {
            return request.apply(transactions);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T> void complete(CompletableFuture<T> responded, T response, Throwable error) {
        if (error == null) {
            responded.complete(response);
        } else {
            responded.completeExceptionally(FreshetException.unwrap(error));
        }
    }

    /** Whether the same request may succeed later. */
    static boolean mayRetry(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return cause instanceof RetriableException || !(cause instanceof ApiException);
    }
}
