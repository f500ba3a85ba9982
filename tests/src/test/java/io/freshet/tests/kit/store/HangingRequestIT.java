// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a request ends that hangs in the proxy. */
class HangingRequestIT {
    private static final int TIMEOUT_MS = 20_000;

    private ServerSocket store;
    private Store proxy;
    private Socket client;
    private Socket forwarded;

    @BeforeEach
    void sendARequestThatHangs() throws IOException {
        store = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        store.setSoTimeout(TIMEOUT_MS);
        proxy = Store.inFrontOf(store.getLocalPort());
        proxy.inject(Fault.HANGS);
        client = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
        client.getOutputStream().write("GET /key HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        forwarded = store.accept();
        forwarded.setSoTimeout(TIMEOUT_MS);
        await().atMost(Duration.ofMillis(TIMEOUT_MS)).until(() -> proxy.faulted() == 1);
    }

    @AfterEach
    void close() throws IOException {
        forwarded.close();
        client.close();
        proxy.close();
        store.close();
    }

    /** A broker abandons several requests a second during a hang, and each has a thread and a connection to the store. */
    @Test
    void aRequestEndsWhenItsClientDisconnects() throws IOException {
        client.close();

        assertThat(forwarded.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aRequestWaitsUntilTheFaultEndsAndIsNeverForwarded() throws IOException {
        proxy.inject(Fault.HANGS);
        client.setSoTimeout(200);
        assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

        proxy.heal();

        client.setSoTimeout(TIMEOUT_MS);
        assertThat(client.getInputStream().read()).isEqualTo(-1);
        assertThat(forwarded.getInputStream().read()).isEqualTo(-1);
    }
}
