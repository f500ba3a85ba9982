// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Threads.SchedulerThread;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.tables.api.ExternalCatalog;
import io.freshet.tables.api.ExternalCatalog.Authentication;
import io.freshet.tables.api.ExternalCatalog.Kind;
import io.freshet.tables.engine.catalog.ExternalCatalogs;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rest.TestRestServer;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tables.engine.store.StoreFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables in catalogs outside of the cluster: each record is there once, as in its own. */
class ExternalCatalogsTest {
    private static final String SECRET = "s3cret-w0rd";

    private final SchedulerThread scheduler = Threads.scheduler("test");

    @TempDir
    Path directory;

    private ObjectStore store;
    private String address;

    @BeforeEach
    void openStore() {
        String uri = directory.toUri().toString();
        store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
        address = ObjectStores.address(uri).location();
    }

    @AfterEach
    void closeStore() {
        store.close();
        scheduler.close();
    }

    private Warehouse open(Kind kind, String uri, Authentication authentication, String credential) {
        return ExternalCatalogs.open(
                new ExternalCatalog(kind, uri, "", authentication, credential, "eu-central-1", Map.of()),
                new StoreFiles(store, address),
                address + "/tables",
                Map.of(ClientFiles.STORE_URI, directory.toUri().toString()));
    }

    /** Publishes in several lives, some of which fail, and requires that each record is a row once. */
    private static void publishAndCheck(Warehouse warehouse) throws IOException {
        PublishedTopic orders = new PublishedTopic("string", "json");
        orders.settings.put("table.partition.by", "bucket(2, n)"); // the directories have '=' in their names
        int records = 0;
        for (int life = 0; life < 6; life++) {
            for (int i = 0; i < 3; i++) {
                orders.topic.add(0, "k", "{\"n\": " + records++ + "}");
            }
            try {
                orders.publish(warehouse);
            } catch (FreshetException e) {
                assertThat(e.kind()).isIn(ErrorKind.INDETERMINATE, ErrorKind.UNAVAILABLE);
            }
        }
        orders.publish(warehouse);
        assertThat(orders.rows(warehouse)).hasSize(records);
        assertThat(orders.check(warehouse).findings()).isEmpty();
    }

    @Test
    void aRestCatalogWithTokensWhoseResponsesGetLost() throws IOException {
        Random random = new Random(3);
        AtomicInteger lost = new AtomicInteger();
        try (TestRestServer server = TestRestServer.withTokens(directory, "freshet:" + SECRET, () -> {
                    boolean isLost = random.nextInt(3) == 0;
                    lost.addAndGet(isLost ? 1 : 0);
                    return isLost;
                });
                Warehouse warehouse = open(Kind.rest, server.uri(), Authentication.oauth2, "freshet:" + SECRET)) {
            publishAndCheck(warehouse);
            assertThat(lost).hasPositiveValue();
            assertThatThrownBy(() -> open(Kind.rest, server.uri(), Authentication.oauth2, "freshet:wrong-" + SECRET))
                    .isInstanceOfSatisfying(
                            FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.DENIED))
                    .hasMessageContaining(server.uri())
                    .hasMessageNotContaining(SECRET);
        }
    }

    @Test
    void requestsAreSignedForGlue() throws IOException {
        try (TestRestServer server = TestRestServer.asking(
                        directory,
                        authentication -> authentication.startsWith("AWS4-HMAC-SHA256 Credential=KEY/")
                                && authentication.contains("/eu-central-1/glue/aws4_request"));
                Warehouse warehouse = open(Kind.glue, server.uri(), Authentication.sigv4, "KEY:" + SECRET)) {
            publishAndCheck(warehouse);
        }
    }

    @Test
    void aDatabaseByJdbc() throws IOException {
        try (Warehouse warehouse =
                open(Kind.jdbc, "jdbc:sqlite:" + directory.resolve("catalog.db"), Authentication.none, "")) {
            publishAndCheck(warehouse);
            assertThat(warehouse.open(PublishedTopic.NAME).location()).startsWith(address + "/tables/topics/orders-");
        }
        assertThatThrownBy(() -> open(Kind.jdbc, "jdbc:db2:there", Authentication.none, "user:" + SECRET))
                .hasMessageContainingAll("JDBC driver JAR", "to lib/table")
                .hasMessageNotContaining(SECRET);
    }
}
