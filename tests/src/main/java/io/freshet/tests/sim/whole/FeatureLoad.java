// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.tests.sim.ProcessStorage;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.Member;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** What a feature adds to a run: a part of each broker, faults, and clients that replace the default producers and consumers. */
interface FeatureLoad {
    /** The feature's part of one broker registration. */
    interface BrokerPart {
        void onImage(MetadataImage image);

        void close();
    }

    /** Sends one producer's batches. */
    @FunctionalInterface
    interface Sender {
        /** Completes with the base offset, or fails with an error that is not retriable. */
        CompletableFuture<Long> send(TopicPartition partition, ByteBuffer bytes);
    }

    BrokerPart startBroker(Member member, ProcessStorage storage, Partitions led, TransactionVerifier verifier);

    Sender sender(SimRandom clientRandom, String transactionalId, short produceVersion);

    /** Starts the clients and faults on the topic that the ledger tracks. */
    void start(TopicImage topic);

    void readCommitted(List<TopicPartition> transactional, TransactionLedger ledger);

    void heal();

    /** Null if all batches are acknowledged. */
    @Nullable
    String whoWaits();

    void writeOnceMore(Course course);

    void readToEnd(Course course);

    void requireNothingLeft(Course course);
}
