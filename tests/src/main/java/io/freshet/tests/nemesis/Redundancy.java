// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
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
 * Determines whether the express WALs of a cluster can survive the loss of a store's contents. They can if each WAL that still holds
 * records, whether its owner is alive or not, has admitted all three stores under their current marks.
 *
 * @param mainBucket the directory in which each object of the cluster's object store is a file
 */
record Redundancy(Cluster cluster, Marks marks, Path mainBucket) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MS = 10_000;
    private static final Duration READMISSION_TIMEOUT = Duration.ofSeconds(120);

    /** The current marks of the three stores. */
    interface Marks {
        String of(int index) throws IOException;
    }

    /** Waits, after a fault, until all stores are in use again. */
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
            for (WalState wal : neededWals()) {
                String placement = read(mainBucket, ObjectKeys.walPlacementKey(wal.brokerId(), wal.brokerEpoch()));
                for (int index = 0; index < WalPlacement.EXPRESS_STORES; index++) {
                    if (!placement.contains(" " + marks.of(index) + " ")) {
                        return Optional.of("the " + WalEpochs.describe(wal.brokerId(), wal.brokerEpoch())
                                + " has not admitted store " + (index + 1));
                    }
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
    private List<WalState> neededWals() throws IOException {
        List<WalState> wals = new ArrayList<>();
        for (int id : cluster.ids()) {
            URLConnection connection = URI.create("http://" + cluster.http(id) + "/api/storage/wals")
                    .toURL()
                    .openConnection();
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            try (InputStream body = connection.getInputStream()) {
                for (JsonNode wal : JSON.readTree(body).required("wals")) {
                    wals.add(new WalState(
                            wal.required("brokerId").asInt(),
                            wal.required("brokerEpoch").asLong(),
                            wal.required("startSlot").asLong(),
                            wal.required("sealedEndSlot").asLong()));
                }
            }
        }
        if (wals.stream().noneMatch(WalState::isExpress)) {
            throw new IOException("The nodes list no express WAL");
        }
        return wals.stream().filter(wal -> wal.isExpress() && !wal.isFreed()).toList();
    }
}
