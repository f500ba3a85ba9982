// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Test;

class ConnectedClientsTest extends ServerOnSockets {
    @Test
    void aConnectionReportsHowLongItWaitedForWrites() throws Exception {
        AtomicLong nowMs = new AtomicLong();
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs.get();
            }

            @Override
            public long nanoTime() {
                return nowMs.get() * 1_000_000;
            }
        };
        RequestHandler slow = request -> {
            nowMs.addAndGet(1_000);
            request.writes(WriteKind.ONE_RECORD);
            request.respond(new ProduceResponse(new ProduceResponseData()));
        };
        server = KafkaServers.start(config(), slow, EnabledApis.stable(), meters, clock);
        try (RawClient client =
                new RawClient(Objects.requireNonNull(server.boundPorts().get("PLAINTEXT")))) {
            for (int i = 0; i < 40; i++) {
                client.send(RawClient.frame(produce(new byte[10], (short) -1), i));
                assertThat(client.readCorrelationId()).isEqualTo(i);
            }
            assertThat(server.clients().get(0).waits())
                    .isEqualTo(new ConnectedClient.Waits(0, 1, 0, 0, 0, false, 20, 0, ""));
        }
    }
}
