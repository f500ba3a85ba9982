// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static io.freshet.objectstore.ObjectStoreContract.get;
import static io.freshet.objectstore.ObjectStoreContract.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.testing.S3Server;
import io.freshet.objectstore.testing.ShortPagesProxy;
import io.freshet.objectstore.testing.ShortPagesProxy.Defect;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Listings of a store whose truncated responses are short or empty. */
@SuppressWarnings("NullAway.Init")
class S3ShortPagesTest {
    private static final List<String> KEYS =
            IntStream.range(10, 21).mapToObj(i -> "k/" + i).toList();
    private static S3Server server;
    private static S3AsyncClient upstream;

    private final StoreFixture fixture = new StoreFixture();
    private ShortPagesProxy proxy;
    private ObjectStore store;

    @BeforeAll
    static void start() throws Exception {
        server = S3Server.start(null);
        server.createBucket("bucket");
        upstream = ShortPagesProxy.client(server.endpoint());
        try (StoreFixture fixture = new StoreFixture();
                ObjectStore direct = open(fixture, server.endpoint())) {
            KEYS.forEach(key -> get(direct.put("cluster/" + key, text("x"))));
        }
    }

    @AfterAll
    static void stop() {
        upstream.close();
        server.close();
    }

    @AfterEach
    void close() {
        store.close();
        proxy.close();
        fixture.close();
    }

    private static ObjectStore open(StoreFixture fixture, URI endpoint) {
        String uri = "s3://bucket?pathStyle=true&region=us-east-1&endpoint=" + endpoint;
        return fixture.over(fixture.s3(uri, S3Server.ACCESS_KEY, S3Server.SECRET_KEY), StoreFixture.FAST);
    }

    private void connect(Defect defect) throws IOException {
        proxy = new ShortPagesProxy(upstream, defect);
        store = open(fixture, proxy.endpoint());
    }

    private static List<String> keys(ListPage page) {
        return page.objects().stream().map(ObjectStat::key).toList();
    }

    private static List<String> stored(int from, int to) {
        return KEYS.subList(from, to).stream().map(key -> "cluster/" + key).toList();
    }

    @Test
    void listsTheSameKeysAsThePaginatorOfTheSdk() throws IOException {
        connect(Defect.NONE);
        ListPage page = get(store.list("cluster/", "", 1000));
        assertThat(fixture.count("freshet.objectstore.requests", "op", "list")).isEqualTo(proxy.requests());

        List<String> expected = new ArrayList<>();
        try (S3AsyncClient sdk = ShortPagesProxy.client(proxy.endpoint())) {
            get(sdk.listObjectsV2Paginator(r -> r.bucket("bucket").prefix("cluster/"))
                    .contents()
                    .subscribe(object -> expected.add(object.key())));
        }
        assertThat(keys(page)).hasSameSizeAs(KEYS).isEqualTo(expected);
        assertThat(page.hasMore()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "NO_TOKEN", "THROTTLING"})
    void onlyTheLastPageIsShort(Defect defect) throws IOException {
        connect(defect);
        ListPage first = get(store.list("cluster/k/", "", 7));
        assertThat(keys(first)).isEqualTo(stored(0, 7));
        assertThat(first.hasMore()).isTrue();

        ListPage last = get(store.list("cluster/k/", "cluster/k/16", 7));
        assertThat(keys(last)).isEqualTo(stored(7, 11));
        assertThat(last.hasMore()).isFalse();
    }

    @Test
    void aRequestForOneKeyFindsItAfterAnEmptyResponse() throws IOException {
        connect(Defect.NONE);
        assertThat(keys(get(store.list("cluster/", "", 1)))).isEqualTo(stored(0, 1));
        assertThat(get(store.list("absent/", "", 1))).isEqualTo(new ListPage(List.of(), false));
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY_WITHOUT_TOKEN", "REPEATED_TOKEN"})
    void aListingThatCannotContinueFails(Defect defect) throws IOException {
        connect(defect);
        assertThatThrownBy(() -> get(store.list("cluster/", "", 10)))
                .hasMessageContaining("without a new continuation token");
    }
}
