// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.objectstore.testing.Azurite;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.io.StorageCredential;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Files of tables for which a catalog gives credentials, as Polaris and others do. */
@Timeout(120)
class GivenCredentialsIT {
    @TempDir
    Path directory;

    @Test
    void filesAreWrittenReadListedAndDeletedWithThem() throws Exception {
        try (Store server = Store.start(directory, "lake");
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
            writeReadListAndDelete(files, "s3://lake/topics/orders");
        }
    }

    @Test
    void theSignatureForTheLongestPrefixIsUsedInAzure() throws Exception {
        String host = Azurite.ACCOUNT + ".dfs.core.windows.net";
        String container = "abfss://" + Azurite.CONTAINER + "@" + host;
        try (Azurite server = Azurite.start();
                ClientFiles files = new ClientFiles()) {
            files.setCredentials(List.of(
                    StorageCredential.create(container, Map.of("adls.sas-token." + host, "sv=1&sig=wrong")),
                    StorageCredential.create(
                            container + "/orders", Map.of("adls.sas-token." + host, server.sdk("sas", "rwdl")))));
            files.initialize(Map.of(
                    "adls.connection-string." + host, "http://127.0.0.1:" + server.port() + "/" + Azurite.ACCOUNT));
            writeReadListAndDelete(files, container + "/orders");
        }
    }

    private static void writeReadListAndDelete(ClientFiles files, String table) throws IOException {
        String location = table + "/data/city=S%C3%A3o+Paulo/a.parquet";
        try (OutputStream out = files.newOutputFile(location).create()) {
            out.write("rows".getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream in = files.newInputFile(location).newStream()) {
            assertThat(in.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("rows");
        }
        assertThat(files.listPrefix(table))
                .singleElement()
                .satisfies(file -> assertThat(file.location()).isEqualTo(location));
        files.deleteFile(location);
        assertThat(files.newInputFile(location).exists()).isFalse();
    }
}
