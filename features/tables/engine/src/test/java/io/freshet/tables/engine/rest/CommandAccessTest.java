// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.TableService.Request;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.CatalogDialect;
import io.freshet.tables.engine.catalog.DelegatedAccess;
import io.freshet.tables.engine.catalog.ExternalRestServer;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.store.TableFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Table;
import org.apache.iceberg.metrics.LoggingMetricsReporter;
import org.apache.iceberg.rest.credentials.ImmutableCredential;
import org.apache.iceberg.rest.requests.ImmutableRemoteSignRequest;
import org.apache.iceberg.rest.requests.RemoteSignRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a command gets of the access that an external catalog grants to the broker. */
class CommandAccessTest {
    private static final TopicTable ORDERS = new TopicTable("orders", "id", Map.of());
    private static final TableName NAME = TableName.parse("topics.orders");
    private static final TestPermissions OPERATOR = new TestPermissions(List.of(ORDERS), topic -> true, true);
    private static final TestPermissions USER = new TestPermissions(List.of(ORDERS), topic -> true, false);

    @TempDir
    Path store;

    @Test
    void onlyAnOperatorsCommandGetsVendedCredentials() throws IOException {
        try (ExternalRestServer external = external();
                Warehouse broker = broker(external);
                TestRestServer server = TestRestServer.forwarding(store, broker, ORDERS);
                Warehouse command = command(server)) {
            external.vending =
                    () -> Map.of("s3.session-token", "vended-1", "client.refresh-credentials-endpoint", "private");
            external.credentials = List.of(ImmutableCredential.builder()
                    .prefix("s3://lake")
                    .putConfig("s3.session-token", "vended-2")
                    .putConfig("token", "private")
                    .build());

            assertThat(command.open(NAME).io().properties()).containsEntry("s3.session-token", "vended-1");
            assertThat(load(broker, OPERATOR, "freshet"))
                    .contains("vended-1", "vended-2")
                    .doesNotContain("private", "secret");
            assertThat(load(broker, OPERATOR, "vended-credentials")).doesNotContain("vended-");
            assertThat(load(broker, USER, "freshet")).doesNotContain("vended-");
            server.permissions = USER;
            assertThat(command.open(NAME).io().properties()).doesNotContainKey("s3.session-token");
        }
    }

    @Test
    void aCommandSendsNoMetricsReports() throws IOException {
        try (ExternalRestServer external = external();
                Warehouse broker = broker(external);
                TestRestServer server = TestRestServer.forwarding(store, broker, ORDERS);
                Warehouse command = command(server)) {
            assertThat(((BaseTable) command.open(NAME)).reporter()).isInstanceOf(LoggingMetricsReporter.class);
        }
    }

    @Test
    void onlyAnOperatorsRequestsForTheTableReachTheSigner() throws IOException {
        try (ExternalRestServer external = external();
                Warehouse broker = broker(external);
                TestRestServer server = TestRestServer.forwarding(store, broker, ORDERS);
                Warehouse command = command(server)) {
            external.vending = () -> Map.of(
                    DelegatedAccess.SIGNING,
                    "true",
                    "s3.signer.endpoint",
                    "v1/s3sign/private",
                    "client.region",
                    "us-east-1",
                    "s3.endpoint",
                    URI.create(external.uri()).resolve("/").toString());
            Table table = command.open(NAME);
            Runnable read =
                    () -> table.io().newInputFile(table.location() + "/data/a").exists();

            assertThat(load(broker, OPERATOR, "freshet")).doesNotContain("private");
            assertThatThrownBy(read::run).hasStackTraceContaining("Reached the signer");
            assertThatThrownBy(() -> TableFiles.list(table)).hasStackTraceContaining("Reached the signer");
            assertThatThrownBy(
                            () -> table.io().newInputFile("s3://lake/finance/a").exists())
                    .hasStackTraceContaining("Brokers sign only");
            server.permissions = USER;
            assertThatThrownBy(read::run).hasStackTraceContaining("ALTER is denied on the cluster");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, PUT, s3.example/lake/t/a?partNumber=1&uploadId=u, Accept",
        "true, GET, lake.s3.example/t/data/p%3Da%252Fb/f, Accept",
        "true, GET, lake.s3.example?list-type=2&prefix=t%2F, Accept",
        "false, GET, s3.example/lake?list-type=2&prefix=t, Accept",
        "false, GET, s3.example/lake?prefix=u&prefix=t/, Accept",
        "false, DELETE, s3.example/lake?prefix=t/, Accept",
        "false, POST, s3.example/lake?delete, Accept",
        "false, GET, s3.example/lake/t2/a, Accept",
        "false, GET, s3.example/lake/t/%2e%2e/u/a, Accept",
        "false, GET, other.s3.example/t/a, Accept",
        "false, GET, other.s3.example/lake/t/a, Accept",
        "false, GET, lake.s3.example/lake/t/a, Accept",
        "false, GET, lake.other.s3.example/t/a, Accept",
        "true, GET, lake.s3.us-east-1.amazonaws.com/t/a, Accept",
        "true, GET, s3.amazonaws.com/lake/t/a, Accept",
        "false, GET, lake.s3.s3.amazonaws.com/t/a, Accept",
        "false, PUT, s3.example/lake/t/a, x-amz-rename-source",
        "false, PUT, s3.example/lake/t/a, x-amz-grant-read",
        "false, PUT, s3.example/lake/t/a?acl, Accept",
        "false, PUT, s3.example/lake/t/a, X-Amz-Copy-Source",
        "false, GET, lake.s3.example/t/a, host"
    })
    void aSignedRequestStaysInTheTablesDirectory(boolean isAllowed, String method, String url, String header) {
        RemoteSignRequest request = ImmutableRemoteSignRequest.builder()
                .region("us-east-1")
                .method(method)
                .uri(URI.create("https://" + url))
                .putHeaders(header, List.of("other"))
                .build();

        String endpoint = url.contains("amazonaws") ? null : "https://s3.example:443/";
        Throwable error = catchThrowable(() -> CommandAccess.requireWithin("s3://lake/t", endpoint, request));

        if (isAllowed) {
            assertThat(error).isNull();
        } else {
            assertThat(error).hasMessageContaining("Brokers sign only");
        }
    }

    private ExternalRestServer external() throws IOException {
        ExternalRestServer external = new ExternalRestServer(CatalogDialect.STANDARD, store, "s3://lake");
        external.requireTokens();
        return external;
    }

    private static Warehouse broker(ExternalRestServer external) {
        Warehouse broker = external.open(Map.of("s3.access-key-id", "private", "s3.secret-access-key", "private"));
        broker.forTopic(ORDERS).openOrCreate(NAME, ColumnFormat.raw, ColumnFormat.raw);
        return broker;
    }

    private static Warehouse command(TestRestServer server) {
        return Warehouse.of(new CatalogAddress(server.node(), Map.of("Authorization", "Bearer user"), Map.of()));
    }

    private static String load(Warehouse broker, TestPermissions caller, String mechanism) {
        return new RestCatalog(broker, Map.of())
                .handle(new Request(
                        CatalogOperation.LOAD_TABLE,
                        "topics",
                        "orders",
                        Map.of(Request.DELEGATION, mechanism),
                        "",
                        caller))
                .json();
    }
}
