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

/** A client's requests to the leader of a partition. They or their answers may be lost. */
record LeaderRequests(WholeCluster cluster, SimRandom random) {
    private static final long TIMEOUT_MS = 3_000;

    /** Fails with Kafka's exceptions; with a TimeoutException if there is no answer. */
    <T> CompletableFuture<T> send(
            TopicPartition partition, String what, Function<BrokerTransactions, CompletableFuture<T>> request) {
        World world = cluster.storage();
        CompletableFuture<T> answered = new CompletableFuture<>();
        world.process.after(
                TIMEOUT_MS, what + " times out", () -> answered.completeExceptionally(new TimeoutException(what)));
        answered.whenComplete((answer, error) -> {
            if (error != null) {
                world.time.say(world.process, () -> what + " at " + partition + " fails: " + error);
            }
        });
        boolean isRequestLost = random.chance(world.swarm.now(world.swarm.clientMessageIsLost));
        boolean isAnswerLost = random.chance(world.swarm.now(world.swarm.clientMessageIsLost));
        RealStorage target = leaderOf(partition);
        if (target != null && !isRequestLost) {
            target.process()
                    .after(
                            random.between(0, 5),
                            what,
                            () -> ask(target, request).whenComplete((answer, error) -> {
                                if (!isAnswerLost && !target.process().isDead()) {
                                    world.process.after(
                                            random.between(0, 5),
                                            what + " answer",
                                            () -> complete(answered, answer, error));
                                }
                            }));
        }
        return answered;
    }

    private @Nullable RealStorage leaderOf(TopicPartition partition) {
        TopicImage topic = cluster.image().topics().getTopic(partition.topic());
        PartitionRegistration known = topic == null ? null : topic.partitions().get(partition.partition());
        return known == null ? null : cluster.serving(known.leader);
    }

    private static <T> CompletableFuture<T> ask(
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

    private static <T> void complete(CompletableFuture<T> answered, T answer, Throwable error) {
        if (error == null) {
            answered.complete(answer);
        } else {
            answered.completeExceptionally(FreshetException.unwrap(error));
        }
    }

    /** Whether the same request may be answered better later. */
    static boolean mayRetry(Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        return cause instanceof RetriableException || !(cause instanceof ApiException);
    }
}
