// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.objectstore.testing.CloudTools;
import io.freshet.objectstore.testing.S3Server;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 driver against MinIO. */
@Tag("slow")
@Tag("storage")
class MinioStoreIT extends ObjectStoreContract {
    private static StoreFixture fixture;
    private static Process server;
    private static String uri;
    private static ObjectStore store;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        Files.createDirectories(directory.resolve("data/freshet"));
        ProcessBuilder minio = new ProcessBuilder(
                        CloudTools.program("bin/minio"), "server", "--address", address, "--certs-dir", "none", "data")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("minio.log").toFile());
        minio.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        S3Server.ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        S3Server.SECRET_KEY,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"));
        server = minio.start();
        fixture = new StoreFixture();
        S3Server.offerCredentials();
        uri = "s3://freshet?endpoint=http://" + address + "&pathStyle=true&partSizeMiB=16";
        store = fixture.open(uri);
        await().atMost(Duration.ofSeconds(120))
                .ignoreExceptions()
                .until(() -> get(store.list("", "", 1)).objects().isEmpty());
    }

    @AfterAll
    static void stopServer() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
            store.close();
            fixture.close();
        }
    }

    @Override
    ObjectStore store() {
        return store;
    }

    /** The default chain has valid credentials, which a store with a profile must not use. */
    @Test
    void eachStoreUsesOnlyItsProfile(@TempDir Path directory) throws Exception {
        String key = "aws_access_key_id=" + S3Server.ACCESS_KEY;
        Path file = Files.write(
                directory.resolve("credentials"),
                List.of(
                        "[valid]",
                        key,
                        "aws_secret_access_key=" + S3Server.SECRET_KEY,
                        "[wrong]",
                        key,
                        "aws_secret_access_key=hunter2"));
        System.setProperty("aws.sharedCredentialsFile", file.toString());
        try (ObjectStore valid = fixture.open(uri + "&prefix=profiles&profile=valid");
                ObjectStore wrong = fixture.open(uri + "&prefix=profiles&profile=wrong")) {
            get(valid.put("k", List.of()));
            assertThatThrownBy(() -> get(wrong.put("k", List.of())))
                    .hasMessageContaining("403")
                    .hasMessageNotContaining("hunter2");
            assertThatThrownBy(() -> get(wrong.stat("k"))).hasMessageContaining("403");
            get(valid.delete(List.of("k")));
            assertThatThrownBy(() -> fixture.open(uri + "&profile=absent")).hasMessageContaining("it is not defined");
            Files.writeString(file, "[valid]\nhunter2\n");
            assertThatThrownBy(() -> fixture.open(uri + "&profile=valid"))
                    .hasMessageContaining("line 2")
                    .hasMessageNotContaining("hunter2");
        } finally {
            System.clearProperty("aws.sharedCredentialsFile");
        }
    }
}
