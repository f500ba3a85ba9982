// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.proxy.RouteChoice;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.StoreMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ClusterOriginTest {
    private static final UUID EARLIER_ID = UUID.fromString("0b9f4c1e-7a52-4d36-9c08-5e1f2a3b4c5d");

    @TempDir
    Path store;

    @BeforeEach
    void configureProxy() {
        System.clearProperty(ProxyFallback.PROPERTY);
        System.setProperty("https.proxyHost", "127.0.0.1");
    }

    @AfterEach
    void removeProxy() {
        System.clearProperty(ProxyFallback.PROPERTY);
        System.clearProperty("https.proxyHost");
    }

    private void claim(UUID storeId) throws IOException {
        Files.createDirectories(store.resolve("meta"));
        Files.write(store.resolve(StoreOwner.KEY), new StoreOwner("cluster", 0, new StoreMark(storeId, 0)).encode());
    }

    private static boolean hasDirectRoute() {
        RouteChoice choice =
                RouteChoice.of(RouteChoice.Client.SERVICE, "https", "a.test", 443, Map.of(), System.getProperties());
        return choice.fallback() == null;
    }

    private boolean mayFallBack() {
        ClusterOrigin.selectRoutes(store.toUri().toString());
        return hasDirectRoute();
    }

    @Test
    void theStoreOfAnEarlierReleaseIsSufficient() throws IOException {
        claim(EARLIER_ID);
        assertThat(mayFallBack()).isTrue();
    }

    @Test
    void aNewClusterRemainsNew() throws IOException {
        assertThat(mayFallBack()).isFalse();
        System.clearProperty(ProxyFallback.PROPERTY);
        claim(StoreMark.newStoreId(Randomness.secure()));
        assertThat(mayFallBack()).isFalse();
    }

    @Test
    void anOutageDecidesNothing() throws IOException {
        assertThatThrownBy(() -> ProxyFallback.decide(() -> {
                    assertThat(hasDirectRoute()).isTrue();
                    ProxyFallback.report("bypassed for the lookup");
                    throw new FreshetException(ErrorKind.UNAVAILABLE, "down");
                }))
                .hasMessage("down");
        assertThat(hasDirectRoute()).isFalse();
        assertThat(ProxyFallback.problems()).isEmpty();

        claim(EARLIER_ID);
        assertThat(mayFallBack()).isTrue();
    }
}
