// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.api.RegistryService.Response;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRegistryTest {
    @ParameterizedTest
    @CsvSource({
        "orders-value, true",
        "orders-acme.Order, true",
        ":.test:orders-key, true",
        "acme.Order, true",
        "acme/common-types.proto, true",
        "wages-value, false",
        "wages-acme.Wage, false",
        ":.test:wages-Wage, false"
    })
    void aTopicDoesNotReadTheSubjectsOfOtherTopics(String subject, String isReadable) {
        BuiltInRegistry registry = new BuiltInRegistry();
        registry.serveWith(request -> CompletableFuture.completedFuture(
                new Response(200, Boolean.toString(request.caller().allows(Action.READ, subject)))));

        Response response = new TopicRegistry(registry, "orders", true).get("/schemas/ids/1", 10_000);

        assertThat(response.body()).isEqualTo(isReadable);
    }
}
