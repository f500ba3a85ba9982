// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.ListenerProbe;
import io.freshet.metadata.ListenerProbe.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.BrokerRegistration;
import org.junit.jupiter.api.Test;

class SocketProbesTest {
    @Test
    void probesTheInterBrokerListenerWithoutSendingAnything() throws IOException {
        try (SocketProbes probes = new SocketProbes("INTERNAL");
                ServerSocket external = listen()) {
            ListenerProbe probe;
            Socket accepted;
            try (ServerSocket internal = listen()) {
                probe = probes.of(broker(
                        endpoint("EXTERNAL", external.getLocalPort()), endpoint("INTERNAL", internal.getLocalPort())));

                assertThat(probe.connect().join()).isEqualTo(Result.ACCEPTED);
                accepted = internal.accept();
            }
            // While this connection is open, the system does not assign the port to another listener.
            try (accepted) {
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);
                assertThat(probe.connect().join()).isEqualTo(Result.REFUSED);
            }
        }
    }

    @Test
    void otherFailuresAreNotRejections() throws IOException {
        try (ServerSocket listener = listen()) {
            SocketProbes probes = new SocketProbes("INTERNAL");
            assertThat(probes.of(broker()).connect().join()).isEqualTo(Result.UNKNOWN);
            assertThat(probes.of(broker(endpoint("INTERNAL", -1))).connect().join())
                    .isEqualTo(Result.UNKNOWN);

            probes.close();
            ListenerProbe late = probes.of(broker(endpoint("INTERNAL", listener.getLocalPort())));
            assertThat(late.connect().join()).isEqualTo(Result.UNKNOWN);
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        listener.setSoTimeout(10_000);
        return listener;
    }

    private static Endpoint endpoint(String name, int port) {
        return new Endpoint(name, SecurityProtocol.PLAINTEXT, "127.0.0.1", port);
    }

    private static BrokerRegistration broker(Endpoint... listeners) {
        return new BrokerRegistration.Builder()
                .setId(2)
                .setIncarnationId(Uuid.ONE_UUID)
                .setListeners(List.of(listeners))
                .build();
    }
}
