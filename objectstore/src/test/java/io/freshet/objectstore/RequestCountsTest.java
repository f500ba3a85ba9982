// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static io.freshet.objectstore.ObjectStoreContract.get;
import static io.freshet.objectstore.ObjectStoreContract.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.testing.PeculiarS3;
import io.freshet.objectstore.testing.PeculiarS3.Quirk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The request counts, on which the cost report is based, match what an S3 server receives, for every request type and attempt. */
class RequestCountsTest {
    private static final Map<String, String> KINDS = Map.of(
            "put", "put", "create", "put", "read", "get", "stat", "head", "settle", "head", "list", "list", "delete",
            "delete");

    private final StoreFixture fixture = new StoreFixture();
    private PeculiarS3 server;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        server = new PeculiarS3();
        store = fixture.over(fixture.s3(server.storeUri("b"), "a", "b"), StoreFixture.FAST);
    }

    @AfterEach
    void close() {
        store.close();
        server.close();
        fixture.close();
    }

    /** The meter values by billing category. */
    private Map<String, Integer> counted() {
        Map<String, Integer> counted = new TreeMap<>();
        fixture.meters.find("freshet.objectstore.requests").counters().forEach(counter -> {
            String op = counter.getId().getTag("op");
            counted.merge(KINDS.getOrDefault(op, op), (int) counter.count(), Integer::sum);
        });
        return counted;
    }

    private void useAll() {
        get(store.put("small", text("x")));
        server.beBusy(2);
        get(store.put("small", text("y")));
        assertThat(get(store.putIfAbsent("once", text("x")))).isEqualTo(PutOutcome.CREATED);
        assertThat(get(store.putIfAbsent("once", text("y")))).isEqualTo(PutOutcome.ALREADY_EXISTS);
        get(store.put("parts", List.of(ByteBuffer.allocate(12 << 20))));
        get(store.stat("parts"));
        server.beBusy(1);
        get(store.read("small", 0, ByteBuffer.allocate(1)));
        assertThatThrownBy(() -> get(store.read("missing", 0, ByteBuffer.allocate(1))))
                .hasMessageContaining("missing");
        List<String> keys = IntStream.range(0, 30).mapToObj(i -> "k/" + i).toList();
        keys.forEach(key -> get(store.put(key, text("x"))));
        get(store.list("k/", "", 10));
        get(store.delete(keys));
        get(store.delete(List.of("small", "once")));
    }

    @Test
    void everyKindIsCountedAsTheServerDoes() {
        useAll();
        assertThat(counted())
                .isEqualTo(server.counts())
                .containsEntry("put", 36)
                .containsEntry("part", 3)
                .containsEntry("begin", 1)
                .containsEntry("complete", 1)
                .containsEntry("get", 3)
                .containsEntry("delete", 2);
    }

    @Test
    void whatAParticularStoreMakesNecessaryIsCountedToo() {
        server.be(Quirk.NO_CHECKSUMS, Quirk.OWN_ORDER);
        useAll();
        assertThat(counted()).isEqualTo(server.counts()).containsEntry("delete", 33);
    }
}
