// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.objectstore.testing.PeculiarS3;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The S3 store on a directory bucket, as a server in this JVM imitates it: it lists in no order and goes on only by tokens. */
@Tag("slow")
@Tag("storage")
class S3ExpressTest extends ObjectStoreContract {
    private final StoreFixture fixture = new StoreFixture();
    private PeculiarS3 server;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        server = new PeculiarS3();
        store = fixture.over(fixture.s3(server.storeUri("b--use1-az5--x-s3"), "a", "b"), StoreFixture.FAST);
    }

    @AfterEach
    void close() {
        store.close();
        server.close();
        fixture.close();
    }

    @Override
    ObjectStore store() {
        return store;
    }

    @Test
    void aScanReadsTheDirectoryOnce() {
        List<String> keys = IntStream.range(1000, 2010).mapToObj(i -> "k/" + i).toList();
        keys.forEach(server::add);
        get(store.stat("k/1000")); // creates the session
        server.requests().clear();

        List<String> scanned = new ArrayList<>();
        for (ScanPosition position = ScanPosition.after("k/1004"); position != null; ) {
            ScanPage page = get(store.scan("k/", position));
            assertThat(page.isSorted()).isFalse();
            page.objects().forEach(object -> scanned.add(object.key()));
            position = page.next();
        }
        assertThat(scanned).containsExactlyInAnyOrderElementsOf(keys.subList(5, keys.size()));
        assertThat(server.requests()).hasSize(2);
    }
}
