// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.store.ClientFiles;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Files of tables in S3 for which a catalog gives credentials, as Polaris and others do. */
@Timeout(120)
class GivenCredentialsIT {
    private static final String FILE = "s3://lake/topics/orders/data/a.parquet";

    @TempDir
    Path directory;

    @Test
    void filesAreWrittenReadListedAndDeletedWithThem() throws Exception {
        try (S3Server server = S3Server.start(directory, "lake");
                ClientFiles files = new ClientFiles()) {
            Map<String, String> fromCatalog = new HashMap<>(Map.of(
                    "s3.endpoint",
                    "http://127.0.0.1:" + server.port(),
                    "s3.path-style-access",
                    "true",
                    "client.region",
                    "us-east-1"));
            fromCatalog.put("s3.access-key-id", server.credentials().get("AWS_ACCESS_KEY_ID"));
            fromCatalog.put("s3.secret-access-key", server.credentials().get("AWS_SECRET_ACCESS_KEY"));
            files.initialize(fromCatalog);
            try (OutputStream out = files.newOutputFile(FILE).create()) {
                out.write("rows".getBytes(StandardCharsets.UTF_8));
            }
            try (InputStream in = files.newInputFile(FILE).newStream()) {
                assertThat(in.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("rows");
            }
            assertThat(files.listPrefix("s3://lake/topics/orders"))
                    .singleElement()
                    .satisfies(file -> assertThat(file.location()).isEqualTo(FILE));
            files.deleteFile(FILE);
            assertThat(files.newInputFile(FILE).exists()).isFalse();
        }
    }
}
