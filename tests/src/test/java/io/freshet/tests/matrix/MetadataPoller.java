// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import io.freshet.tests.DirectConnection;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Requests Metadata from each broker continuously, and collects the responses that contradict themselves. Thread-safe. */
final class MetadataPoller implements AutoCloseable {
    final AtomicLong responses = new AtomicLong();
    final Set<String> inconsistencies = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    MetadataPoller(List<ServerProcess> nodes) {
        nodes.forEach(node -> new Thread(() -> poll(node.bootstrap())).start());
    }

    static MetadataResponseData request(DirectConnection connection) throws IOException {
        return (MetadataResponseData)
                connection.sendRequest(ApiKeys.METADATA, (short) 12, new MetadataRequestData().setTopics(null));
    }

    private void poll(String address) {
        while (!isClosed) {
            try (DirectConnection connection = new DirectConnection(address, Duration.ofSeconds(30))) {
                while (!isClosed) {
                    check(request(connection));
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            } catch (IOException down) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private void check(MetadataResponseData response) {
        responses.incrementAndGet();
        List<Integer> brokers = response.brokers().stream()
                .map(broker -> broker.nodeId())
                .sorted()
                .toList();
        if (!brokers.contains(response.controllerId())) {
            inconsistencies.add("controller " + response.controllerId() + " with brokers " + brokers);
        }
        response.topics().stream().flatMap(topic -> topic.partitions().stream()).forEach(partition -> {
            int leader = partition.leaderId();
            boolean isConsistent = partition.errorCode() == 0
                    ? brokers.contains(leader)
                            && partition.isrNodes().contains(leader)
                            && partition.replicaNodes().containsAll(partition.isrNodes())
                            && !partition.offlineReplicas().contains(leader)
                    : leader == -1;
            if (!isConsistent) {
                inconsistencies.add("leader %d with %s, brokers %s, replicas %s, in sync %s, offline %s"
                        .formatted(
                                leader,
                                Errors.forCode(partition.errorCode()),
                                brokers,
                                partition.replicaNodes(),
                                partition.isrNodes(),
                                partition.offlineReplicas()));
            }
        });
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
