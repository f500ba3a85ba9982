// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.api.CatalogOperation;
import io.freshet.tables.api.TableService.Reply;
import io.freshet.tables.engine.store.MetadataMemory;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Catalog requests for a table whose metadata is large for the heap. */
class LargeMetadataTest {
    private CatalogFixture catalog;

    @BeforeEach
    void open(@TempDir Path directory) {
        catalog = new CatalogFixture(directory);
        catalog.create("small");
        catalog.create("large")
                .updateProperties()
                .set("padding", "x".repeat(100_000))
                .commit();
    }

    @AfterEach
    void close() {
        catalog.close();
    }

    private Reply load(MetadataMemory memory, String table) {
        return memory.limit(() -> catalog.send(CatalogOperation.LOAD_TABLE, table, ""));
    }

    @Test
    void aTableThatDoesNotFitIsUnavailableExceptToWriters() {
        MetadataMemory memory = new MetadataMemory(1_000_000);

        Reply reply = load(memory, "large");

        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.json()).contains("increase the heap");
        catalog.create("large").updateProperties().remove("padding").commit();
        assertThat(load(memory, "large").status()).isEqualTo(200);
    }

    @Test
    void largeTablesAreLoadedOneAtATime() throws Exception {
        MetadataMemory memory = new MetadataMemory(10_000_000);
        FutureTask<Reply> second = new FutureTask<>(() -> load(memory, "large"));

        memory.limit(() -> {
            Reply first = load(memory, "large");
            new Thread(second).start();
            assertThat(CompletableFuture.supplyAsync(() -> load(memory, "small"))
                            .join()
                            .status())
                    .isEqualTo(200);
            assertThatThrownBy(() -> second.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            return first;
        });

        assertThat(second.get().status()).isEqualTo(200);
    }

    @Test
    void theOffsetsOfManyPartitionsDoNotCountAsProperties() {
        String update = "{'action': 'set-properties', 'updates': {'freshet.head': '" + "x".repeat(2 << 20) + "'}}";

        assertThat(catalog.send(CatalogOperation.UPDATE_TABLE, "small", CatalogFixture.commit(update))
                        .status())
                .isEqualTo(200);
    }
}
