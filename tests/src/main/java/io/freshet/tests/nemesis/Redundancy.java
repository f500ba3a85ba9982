// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines whether the express or replicated WALs of a cluster can survive the loss of a store's contents. They can if each WAL that still holds
 * records, whether its owner is alive or not, has admitted three stores under their current marks.
 *
 * @param mainBucket the directory in which each object of the cluster's object store is a file
 */
record Redundancy(Cluster cluster, Marks marks, Path mainBucket) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MS = 10_000;
    private static final Duration READMISSION_TIMEOUT = Duration.ofSeconds(120);

    /** The current marks of the stores that a WAL can use. */
    interface Marks {
        List<String> current() throws IOException;
    }

    /** Waits, after a fault, until each WAL uses three stores again. */
    void require() throws IOException {
        Optional<String> missing = await(READMISSION_TIMEOUT);
        if (missing.isPresent()) {
            throw new IOException(READMISSION_TIMEOUT.toSeconds() + " s after the last fault, " + missing.get());
        }
    }

    /** Returns what is still missing after {@code timeout}, or empty as soon as nothing is. All nodes must be running. */
    Optional<String> await(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Optional<String> missing = missing();
        while (missing.isPresent() && System.nanoTime() < deadlineNanos) {
            Disruption.rest(Duration.ofMillis(500));
            missing = missing();
        }
        return missing;
    }

    private Optional<String> missing() {
        try {
            List<String> current = marks.current();
            for (WalState wal : neededWals()) {
                String placement = read(mainBucket, ObjectKeys.walPlacementKey(wal.brokerId(), wal.brokerEpoch()));
                long admitted = current.stream()
                        .filter(mark -> placement.contains(" " + mark + " "))
                        .count();
                if (admitted < WalPlacement.EXPRESS_STORES) {
                    return Optional.of(
                            "the " + wal.describe() + " has admitted only " + admitted + " current stores: " + wal);
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    static String read(Path bucket, String key) throws IOException {
        return Files.readString(bucket.resolve(key), StandardCharsets.ISO_8859_1);
    }

    /** Asks every node, because one of them may lag behind the quorum. */
    List<WalState> neededWals() throws IOException {
        List<WalState> wals = new ArrayList<>();
        for (int id : cluster.ids()) {
            URLConnection connection = URI.create("http://" + cluster.http(id) + "/api/storage/wals")
                    .toURL()
                    .openConnection();
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream body = connection.getInputStream()) {
                for (JsonNode wal : JSON.readTree(body).required("wals")) {
                    List<WalStore> stores = new ArrayList<>();
                    for (JsonNode store : wal.required("stores")) {
                        stores.add(new WalStore(
                                store.required("uri").asText(),
                                store.required("mark").asText()));
                    }
                    wals.add(new WalState(
                            wal.required("brokerId").asInt(),
                            wal.required("brokerEpoch").asLong(),
                            wal.required("startSlot").asLong(),
                            wal.required("sealedEndSlot").asLong(),
                            new WalPlacement(0, stores)));
                }
            }
        }
        if (wals.stream().noneMatch(WalState::isExpress)) {
            throw new IOException("The nodes list no express WAL");
        }
        return wals.stream().filter(wal -> wal.isExpress() && !wal.isFreed()).toList();
    }
}
