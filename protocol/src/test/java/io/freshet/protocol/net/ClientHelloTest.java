// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class ClientHelloTest {

    private static ByteBuf helloOf(String... protocols) throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        client.setEnabledProtocols(protocols);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return Unpooled.wrappedBuffer(hello.flip());
    }

    @Test
    void theVersionsThatAClientOffersAreFound() throws Exception {
        assertThat(ClientHello.offersTls13(helloOf("TLSv1.3"))).isTrue();
        assertThat(ClientHello.offersTls13(helloOf("TLSv1.2", "TLSv1.3"))).isTrue();
        assertThat(ClientHello.offersTls13(helloOf("TLSv1.2"))).isFalse();
    }

    @Test
    void aHelloIsIncompleteUntilItsLastByte() throws Exception {
        ByteBuf hello = helloOf("TLSv1.3");

        for (int bytes = 0; bytes < hello.readableBytes(); bytes++) {
            assertThat(ClientHello.isIncomplete(hello.slice(0, bytes))).isTrue();
        }
        assertThat(ClientHello.isIncomplete(hello)).isFalse();
    }

    @Test
    void aHelloInSeveralRecordsIsLeftToTheJdk() throws Exception {
        ByteBuf hello = helloOf("TLSv1.3").setShort(3, 50);

        assertThat(ClientHello.offersTls13(hello)).isFalse();
        assertThat(hello.readerIndex()).isZero();
    }

    @Test
    void whatIsNoTlsIsNotWaitedFor() {
        ByteBuf request = Unpooled.copiedBuffer("GET / HTTP/1.1", UTF_8);

        assertThat(ClientHello.isIncomplete(request)).isFalse();
        assertThat(ClientHello.offersTls13(request)).isFalse();
    }
}
