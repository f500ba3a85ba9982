// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * One life of a transactional client: a producer, and a member of the group of all such clients. Each transaction consumes what
 * the group comes to next and writes a few records to random partitions of the same topic. In a steady workload, it instead
 * consumes one partition without rebalances, and writes to all partitions. One thread.
 */
final class TransactionalProcess implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int MAX_SENDS = 6;

    private final WorkloadState state;
    private final Random random;
    private final int process;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Set<String> positionsSet = new HashSet<>();
    private boolean hasConsumed;

    /** What is to become of a transaction. */
    enum End {
        COMMIT,
        ABORT,
        OPEN
    }

    /** Ends what another with this id has left open. */
    TransactionalProcess(WorkloadState state, String transactionalId, int number, Random random) {
        this.state = state;
        this.random = random;
        this.process = state.newProcess();
        Map<String, Object> settings =
                new HashMap<>(Map.of("transactional.id", transactionalId, "linger.ms", "0", "max.block.ms", "20000"));
        if (!state.isSteady()) {
            settings.put("transaction.timeout.ms", 2000 + random.nextInt(4000));
            settings.putAll(Map.of("request.timeout.ms", 2000, "delivery.timeout.ms", 6000, "max.block.ms", 6000));
        }
        this.producer = state.producer(settings);
        this.consumer = state.consumer(Map.of(
                "group.id", state.isSteady() ? transactionalId : "transactors-" + state.topic(),
                "session.timeout.ms", "6000",
                "heartbeat.interval.ms", "1000",
                "max.poll.records", "200"));
        try {
            producer.initTransactions();
            if (state.isSteady()) {
                consumer.assign(List.of(state.partition(number)));
            } else {
                consumer.subscribe(List.of(state.topic()), new Listener());
            }
        } catch (KafkaException e) {
            close();
            throw e;
        }
    }

    /** Whether the last transaction consumed records. */
    boolean hasConsumed() {
        return hasConsumed;
    }

    /** Returns whether the process can go on; throws nothing that a client can meet while it writes. */
    boolean transact(End end) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        hasConsumed = !records.isEmpty();
        Transaction transaction = new Transaction(records);
        state.history().add(process, Type.INVOKE, Function.TXN, transaction.invoked);
        Type outcome = Type.FAIL;
        String error = "";
        try {
            transaction.write();
            if (end == End.COMMIT) {
                outcome = Type.INFO;
                commit(transaction);
                outcome = Type.OK;
            } else if (end == End.ABORT) {
                producer.abortTransaction();
            }
        } catch (KafkaException e) {
            error = String.valueOf(e);
            state.failed("transactional client", e);
        }
        state.history().add(process, outcome, Function.TXN, transaction.steps(), List.copyOf(positionsSet), error);
        positionsSet.clear();
        if (outcome == Type.FAIL) {
            transaction.goBack();
        }
        return error.isEmpty() && end != End.OPEN;
    }

    private void commit(Transaction transaction) {
        state.history().add(process, Type.INVOKE, Function.COMMIT, transaction.invoked);
        try {
            producer.commitTransaction();
        } catch (TimeoutException e) {
            state.failed("first commit", e);
            producer.commitTransaction();
        }
        transaction.acknowledge();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close(CloseOptions.timeout(Duration.ofSeconds(2)));
    }

    /** What it has consumed and sends. */
    private final class Transaction {
        private final ConsumerRecords<byte[], byte[]> consumed;
        private final List<Step> invoked = new ArrayList<>();
        private final List<Integer> partitions = new ArrayList<>();
        private final List<Future<RecordMetadata>> responses = new ArrayList<>();

        Transaction(ConsumerRecords<byte[], byte[]> consumed) {
            this.consumed = consumed;
            for (int i = state.isSteady() ? state.partitions() : 1 + random.nextInt(MAX_SENDS); i > 0; i--) {
                int partition = state.isSteady() ? i - 1 : random.nextInt(state.partitions());
                partitions.add(partition);
                invoked.add(Step.send(state.partition(partition).toString(), state.newValue(partition)));
            }
        }

        void write() {
            producer.beginTransaction();
            for (int i = 0; i < invoked.size(); i++) {
                byte[] value = Payload.of(invoked.get(i).value(), process, random.nextInt(100), random);
                responses.add(producer.send(state.record(partitions.get(i), value)));
            }
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (TopicPartition partition : consumed.partitions()) {
                List<ConsumerRecord<byte[], byte[]>> records = consumed.records(partition);
                offsets.put(
                        partition,
                        new OffsetAndMetadata(records.get(records.size() - 1).offset() + 1));
            }
            if (!offsets.isEmpty()) {
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            }
            producer.flush();
        }

        /** Polls, then sends with the offsets that are known. */
        List<Step> steps() {
            List<Step> steps = new ArrayList<>();
            consumed.forEach(record -> steps.add(PollingClient.step(record)));
            for (int i = 0; i < invoked.size(); i++) {
                Step step = invoked.get(i);
                steps.add(Step.send(
                        step.key(), i < responses.size() ? offset(responses.get(i)) : Step.UNKNOWN, step.value()));
            }
            return steps;
        }

        void acknowledge() {
            for (int i = 0; i < responses.size(); i++) {
                state.acknowledged(partitions.get(i), offset(responses.get(i)) + 1);
            }
        }

        /** The group has not consumed it. */
        void goBack() {
            for (TopicPartition partition : consumed.partitions()) {
                if (consumer.assignment().contains(partition)) {
                    consumer.seek(partition, consumed.records(partition).get(0).offset());
                    positionsSet.add(partition.toString());
                }
            }
        }
    }

    private static long offset(Future<RecordMetadata> response) {
        try {
            return response.isDone() ? response.get().offset() : Step.UNKNOWN;
        } catch (ExecutionException e) {
            return Step.UNKNOWN; // decided by the transaction
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Step.UNKNOWN;
        }
    }

    /** Called within polls only. */
    private final class Listener implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            partitions.forEach(partition -> positionsSet.add(partition.toString()));
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            partitions.forEach(partition -> positionsSet.add(partition.toString()));
        }
    }
}
