// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import java.net.ConnectException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ReservedPortsTest extends ServerOnSockets {
    @Test
    void clientsAreRejectedUntilTheServerListensOnTheSamePort() throws Exception {
        try (ReservedPorts reserved = ReservedPorts.of(config().listeners())) {
            int known = Objects.requireNonNull(reserved.byListener().get("PLAINTEXT"));
            assertThat(known).isPositive();
            assertThatThrownBy(() -> new RawClient(known)).isInstanceOf(ConnectException.class);

            start(KafkaServerConfig.defaults(reserved.release()), request -> request.respond(noGroups()));

            assertThat(port).isEqualTo(known);
            try (RawClient client = new RawClient(known)) {
                client.send(RawClient.frame(listGroups(), 5));
                assertThat(client.readCorrelationId()).isEqualTo(5);
            }
        }
    }

    @Test
    void aPortOfAnotherServerCannotBeHad() {
        start(request -> request.respond(noGroups()));
        assertThatThrownBy(() -> ReservedPorts.of(List.of(new Listener("OURS", "127.0.0.1", port))))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("OURS cannot bind 127.0.0.1:" + port);
    }
}
