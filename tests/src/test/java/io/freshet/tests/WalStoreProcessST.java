// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The history checker is valid only if its S3 server has the guarantees of S3. Run this after a change of that server. */
@Slow.Storage
@LongRun
class WalStoreProcessST {
    private static final int RACERS = 8;
    private static final int KILLS = 10;
    private static final int LARGE_BYTES = 96 << 20;

    @TempDir
    Path directory;

    @Test
    void putIfAbsentHasOneWinnerAndKillLeavesNoPartialObject() throws Exception {
        try (Store store = Store.fork(directory.resolve("store"), "wal", "127.0.0.1");
                S3AsyncClient client = client(store)) {
            for (int round = 0; round < 100; round++) {
                race(client, "raced/" + round);
            }

            for (int attempt = 1; !killDuringWrite(store, client); attempt++) {
                assertThat(attempt).as("kills that came after the write").isLessThan(KILLS);
                client.deleteObject(r -> r.bucket("wal").key("torn/object")).join();
            }

            assertThat(keys(client, "torn/")).isEmpty();
            assertThat(keys(client, "raced/")).hasSize(100);
            race(client, "torn/object");

            store.empty();
            store.restart();
            assertThat(keys(client, "")).isEmpty();
        }
    }

    /** Returns false if the kill came too late, in which case the object must be whole. */
    private static boolean killDuringWrite(Store store, S3AsyncClient client) throws Exception {
        Path temporary = store.bucket().resolve(".s3proxy-tmp");
        CompletableFuture<Boolean> write = create(client, "torn/object", new byte[LARGE_BYTES]);
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> write.isDone() || bytesIn(temporary) > 0);
        store.stop();
        boolean isAcknowledged = write.join();
        store.restart();
        if (!isAcknowledged && keys(client, "torn/").isEmpty()) {
            return true;
        }
        assertThat(client.headObject(r -> r.bucket("wal").key("torn/object"))
                        .join()
                        .contentLength())
                .isEqualTo(LARGE_BYTES);
        return false;
    }

    private static void race(S3AsyncClient client, String key) {
        List<CompletableFuture<Boolean>> puts = IntStream.range(0, RACERS)
                .mapToObj(racer -> create(client, key, new byte[] {(byte) racer}))
                .toList();
        List<Integer> winners = IntStream.range(0, RACERS)
                .filter(racer -> puts.get(racer).join())
                .boxed()
                .toList();

        assertThat(winners).hasSize(1);
        assertThat(client.getObject(r -> r.bucket("wal").key(key), AsyncResponseTransformer.toBytes())
                        .join()
                        .asByteArray())
                .containsExactly(winners.get(0).byteValue());
    }

    private static CompletableFuture<Boolean> create(S3AsyncClient client, String key, byte[] bytes) {
        return client.putObject(r -> r.bucket("wal").key(key).ifNoneMatch("*"), AsyncRequestBody.fromBytesUnsafe(bytes))
                .handle((response, error) -> error == null);
    }

    private static List<String> keys(S3AsyncClient client, String prefix) {
        return client.listObjectsV2(r -> r.bucket("wal").prefix(prefix)).join().contents().stream()
                .map(S3Object::key)
                .filter(key -> !key.endsWith("/"))
                .toList();
    }

    private static long bytesIn(Path path) throws IOException {
        return Directories.walkAlive(path).stream()
                .filter(Files::isRegularFile)
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static S3AsyncClient client(Store store) {
        return S3AsyncClient.builder()
                .endpointOverride(URI.create(store.endpoint()))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("access", "secretsecret")))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                // Without retries, a request would fail on a pooled connection that the server has just closed.
                .overrideConfiguration(
                        c -> c.retryStrategy(AwsRetryStrategy.doNotRetry()).putHeader("Connection", "close"))
                .build();
    }
}
