// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.badinput.AmplifiedRequests.Case;
import io.freshet.tests.badinput.AmplifiedRequests.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/** Sends {@link AmplifiedRequests} to a broker, which must respond or disconnect, and keep serving other clients. */
public final class AmplificationFuzzer {
    /** The topic and group that must exist. */
    public static final String NAME = AmplifiedRequests.NAME;

    private static final int TIMEOUT_MS = 60_000;
    private static final int SLOW_MS = 2_000;

    /** Each of these fails without one of the limits. They run first, whatever the seed. */
    private static final List<Case> KNOWN = List.of(
            new Case(ApiKeys.DESCRIBE_CONFIGS, (short) 4, "/resources", Shape.DISTINCT),
            new Case(ApiKeys.DESCRIBE_CONFIGS, (short) 4, "/resources", Shape.EQUAL),
            new Case(ApiKeys.ALTER_CONFIGS, (short) 2, "/resources", Shape.DISTINCT),
            new Case(ApiKeys.DELETE_RECORDS, (short) 1, "/topics/partitions", Shape.EQUAL),
            new Case(ApiKeys.METADATA, (short) 12, "/topics", Shape.DISTINCT),
            new Case(ApiKeys.PRODUCE, (short) 9, "/topic_data", Shape.EQUAL),
            new Case(ApiKeys.OFFSET_FETCH, (short) 8, "/groups/topics/partition_indexes", Shape.EQUAL),
            new Case(ApiKeys.DESCRIBE_GROUPS, (short) 5, "/groups", Shape.EMPTY));

    private final int port;
    private final AmplifiedRequests requests;

    public AmplificationFuzzer(int port, long heapBytes, Uuid topicId) {
        this.port = port;
        this.requests = new AmplifiedRequests(heapBytes / 4, topicId);
    }

    /**
     * Sends the known cases and up to {@code count} others, and returns how many got a response.
     *
     * @param apis a regular expression that selects the others by the name of their API
     */
    public int run(long seed, int count, String apis) throws IOException {
        List<Case> all = allCases();
        assertThat(all).containsAll(KNOWN);
        all.removeIf(one -> !one.api().name().matches(apis));
        Collections.shuffle(all, new Random(seed));
        List<Case> cases = new ArrayList<>(KNOWN);
        cases.addAll(all.subList(0, Math.min(count, all.size())));
        System.out.println("Sending " + cases.size() + " of " + all.size() + " cases with -Dfuzz.seed=" + seed);
        int responses = 0;
        for (int i = 0; i < cases.size(); i++) {
            long startNanos = System.nanoTime();
            try {
                responses += send(requests.request(cases.get(i), i)) ? 1 : 0;
                assertThat(send(RawConnection.aliveRequest()))
                        .as("alive after %s", cases.get(i))
                        .isTrue();
            } catch (IOException e) {
                throw new AssertionError("The broker hangs or has exited after " + cases.get(i), e);
            }
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (elapsedMs > SLOW_MS) {
                System.out.println(cases.get(i) + " took " + elapsedMs + " ms");
            }
        }
        return responses;
    }

    /** Sends a request just below the limit on many connections at once, and returns how many got a response. */
    public long runConcurrently(int connectionCount) throws IOException {
        Case large = new Case(ApiKeys.OFFSET_FOR_LEADER_EPOCH, (short) 4, "/topics/partitions", Shape.DISTINCT);
        ByteBuffer frame = requests.request(large, 1);
        List<RawConnection> connections = new ArrayList<>();
        List<CompletableFuture<Boolean>> responses = new ArrayList<>();
        // The broker may respond in any order, and closes a connection whose unread response keeps others waiting.
        try (ExecutorService readers = Executors.newFixedThreadPool(connectionCount)) {
            for (int i = 0; i < connectionCount; i++) {
                RawConnection connection = new RawConnection(port);
                connections.add(connection);
                connection.send(frame);
                responses.add(CompletableFuture.supplyAsync(() -> responds(connection), readers));
            }
            return responses.stream().filter(CompletableFuture::join).count();
        } finally {
            for (RawConnection connection : connections) {
                connection.close();
            }
        }
    }

    private static boolean responds(RawConnection connection) {
        try {
            return connection.receive(TIMEOUT_MS) != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean send(ByteBuffer frame) throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            try {
                connection.send(frame);
            } catch (SocketException e) {
                return false;
            }
            return connection.receive(TIMEOUT_MS) != null;
        }
    }

    private List<Case> allCases() throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            connection.send(RawConnection.aliveRequest());
            ByteBuffer response = connection.receive(TIMEOUT_MS).position(Integer.BYTES);
            List<Case> cases = new ArrayList<>();
            for (var key : ApiVersionsResponse.parse(new ByteBufferAccessor(response), (short) 0)
                    .data()
                    .apiKeys()) {
                ApiKeys api = ApiKeys.forId(key.apiKey());
                for (int version = Math.max(key.minVersion(), api.oldestVersion());
                        version <= key.maxVersion();
                        version++) {
                    cases.addAll(AmplifiedRequests.cases(api, (short) version));
                }
            }
            return cases;
        }
    }
}
