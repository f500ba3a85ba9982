// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The clients of a {@link Workload}. There are none by default. Do not change the options after {@link #start}. */
public final class WorkloadOptions {
    private static final int FULL_RECORDS_PER_SECOND = 5000;

    final Map<String, Object> connection;
    final List<TopicPartition> partitions;
    final boolean isSteady;
    short replicas = 1;
    Map<String, String> topicConfigs = Map.of();
    int producers;
    double recordsPerSecond;
    int maxRecordBytes;
    int consumers;

    @Nullable
    String group;

    int transactors;
    double lifeSeconds = Double.POSITIVE_INFINITY;
    long seed = 1;
    List<String> zones = List.of();
    int slowdown = 1;

    WorkloadOptions(Map<String, ?> connection, List<TopicPartition> partitions, boolean isSteady) {
        this.connection = new HashMap<>(connection);
        this.partitions = List.copyOf(partitions);
        this.isSteady = isSteady;
        this.maxRecordBytes = isSteady ? 2020 : 420;
    }

    /** Idempotent producers that each write 5,000 records per second, or as many as the cluster accepts. */
    public WorkloadOptions producers(int count) {
        return producers(count, count * FULL_RECORDS_PER_SECOND);
    }

    /** Idempotent producers with a total throughput. */
    public WorkloadOptions producers(int count, double recordsPerSecond) {
        this.producers = count;
        this.recordsPerSecond = recordsPerSecond;
        return this;
    }

    /** The producers' records have random sizes from 20 bytes to this size. */
    public WorkloadOptions maxRecordBytes(int bytes) {
        maxRecordBytes = bytes;
        return this;
    }

    /** Consumers that use manual assignment and both group protocols in turn. */
    public WorkloadOptions consumers(int count) {
        consumers = count;
        return this;
    }

    /** A group with one consumer, which must read and commit each record once without an error. */
    public WorkloadOptions group(String id) {
        group = id;
        return this;
    }

    /** Clients that consume and write in transactions. A steady workload needs a partition for each. */
    public WorkloadOptions transactors(int count) {
        transactors = count;
        return this;
    }

    /** The mean time until a client crashes. By default, clients do not crash. */
    public WorkloadOptions lifeSeconds(double seconds) {
        lifeSeconds = seconds;
        return this;
    }

    public WorkloadOptions seed(long seed) {
        this.seed = seed;
        return this;
    }

    /** The availability zones over which the clients are spread. */
    public WorkloadOptions zones(List<String> zones) {
        this.zones = zones;
        return this;
    }

    /** Settings of all clients, such as those for TLS and authentication. */
    public WorkloadOptions clientSettings(Map<String, ?> settings) {
        connection.putAll(settings);
        return this;
    }

    /** The replication factor and configuration of a mixed workload's topics. */
    public WorkloadOptions topics(int replicas, Map<String, String> configs) {
        this.replicas = (short) replicas;
        this.topicConfigs = configs;
        return this;
    }

    /** Multiplies a mixed workload's pauses between probes and between transactions. */
    public WorkloadOptions slowdown(int factor) {
        slowdown = factor;
        return this;
    }

    /** Starts the clients with a temporary history file. */
    public Workload start() throws IOException, InterruptedException, ExecutionException {
        Path history = Files.createTempFile("freshet-history", ".jsonl");
        history.toFile().deleteOnExit();
        return start(history);
    }

    public Workload start(Path history) throws IOException, InterruptedException, ExecutionException {
        return Workload.start(this, history);
    }
}
