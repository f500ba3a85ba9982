// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Utils;

/**
 * Keeps one cluster for each set of server properties that tests request, and empties it between tests. If that fails or requires
 * permissions, a broker was stopped, or too many clusters are running, the cluster is closed and the next test gets a new one. Tests run
 * one at a time.
 */
final class ClusterPool {
    private static final int MAX_BROKERS = 8;

    private record Key(int brokers, Map<String, String> settings) {}

    private static final ClusterPool INSTANCE = new ClusterPool();

    private final Path directory = Path.of("target", "servers").toAbsolutePath();
    private final ClusterHostProcess host;
    private final Map<Key, RemoteCluster> idle = new LinkedHashMap<>();
    private int opened;

    private ClusterPool() {
        try {
            Utils.delete(directory.toFile()); // what an earlier run has left to be looked at
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        host = new ClusterHostProcess(directory);
    }

    static ClusterPool get() {
        return INSTANCE;
    }

    /** Returns an empty cluster for exclusive use until it is released. */
    synchronized RemoteCluster take(int brokers, Map<String, String> settings) {
        RemoteCluster found = idle.remove(new Key(brokers, settings));
        if (found != null) {
            return found;
        }
        Iterator<Map.Entry<Key, RemoteCluster>> oldest = idle.entrySet().iterator();
        int running = brokers + idle.keySet().stream().mapToInt(Key::brokers).sum();
        while (running > MAX_BROKERS && oldest.hasNext()) {
            Map.Entry<Key, RemoteCluster> victim = oldest.next();
            victim.getValue().close();
            running -= victim.getKey().brokers();
            oldest.remove();
        }
        return open(brokers, settings);
    }

    /** Starts a new cluster, which the caller must release or close. */
    synchronized RemoteCluster open(int brokers, Map<String, String> settings) {
        opened++;
        return new RemoteCluster(host, directory.resolve("cluster-" + opened), brokers, new TreeMap<>(settings));
    }

    synchronized void giveBack(
            int brokers, Map<String, String> settings, RemoteCluster cluster, ListenerName listener) {
        boolean isEmpty;
        try {
            isEmpty = !settings.containsKey("authorizer.class.name")
                    && IntStream.range(0, brokers).allMatch(cluster::runs)
                    && ClusterSweeper.empty(cluster.address(0, listener));
        } catch (RuntimeException e) {
            isEmpty = false;
        }
        if (isEmpty) {
            idle.put(new Key(brokers, settings), cluster);
        } else {
            cluster.close();
        }
    }
}
