// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;

/** These URLs are only compared; nothing connects to them. */
class AllowedRegistriesTest {
    @Test
    void onlyTheListedAddressMatches() {
        AllowedRegistries allowed = AllowedRegistries.of(List.of("https://localhost/api/"));
        for (String url : List.of("", "https://localhost/api", " https://me:secret@LOCALHOST:443/api/ ")) {
            assertThat(allowed.rejection(url)).as(url).isEmpty();
        }
        for (String url : List.of(
                "http://localhost/api",
                "https://localhost:444/api",
                "https://localhost",
                "https://localhost/api/../private",
                "https://localhost/api2",
                "https://localhost:secret@127.0.0.1/api",
                "https://localhost/api#")) {
            assertThat(allowed.rejection(url)).as(url).get().asString().doesNotContain("secret");
        }
    }

    @Test
    void theWildcardAllowsNoQueryAndTheEmptyListAllowsNothing() {
        assertThat(AllowedRegistries.of(List.of("*")).rejection("http://localhost"))
                .isEmpty();
        assertThat(AllowedRegistries.of(List.of("*")).rejection("http://localhost/a?"))
                .isPresent();
        assertThat(AllowedRegistries.of(List.of()).rejection("http://localhost"))
                .isPresent();
    }

    @Test
    void aTokenEndpointMustBeListedToo() {
        String registry = "https://localhost bearer.auth.client.id=a bearer.auth.client.secret=b"
                + " bearer.auth.issuer.endpoint.url=https://localhost/token";
        assertThat(AllowedRegistries.of(List.of("https://localhost")).rejection(registry))
                .get()
                .asString()
                .contains("token endpoint");
        assertThat(AllowedRegistries.of(List.of("https://localhost", "https://localhost/token"))
                        .rejection(registry))
                .isEmpty();
    }

    @Test
    void invalidListsAreRejected() {
        for (List<String> urls : List.of(
                List.of("localhost:8081"), List.of("http://me:secret@localhost"), List.of("*", "http://localhost"))) {
            assertThatThrownBy(() -> AllowedRegistries.of(urls))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageNotContaining("secret");
        }
    }
}
