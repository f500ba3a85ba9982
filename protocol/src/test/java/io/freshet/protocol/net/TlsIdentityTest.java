// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

/** Takes the failures from Netty's handler. It has the client's role, which needs no certificate. */
class TlsIdentityTest {
    private static SslHandler handler() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        return new SslHandler(engine);
    }

    @Test
    void aFailedWriteIsADisconnect() throws Exception {
        SslHandler tls = handler();
        EmbeddedChannel channel = new EmbeddedChannel(new BrokenPipe(), tls);

        assertThat(tls.handshakeFuture().cause())
                .hasMessageContaining("writing")
                .matches(TlsIdentity::isDisconnect);
        channel.finishAndReleaseAll();
    }

    @Test
    void plaintextIsNoDisconnect() throws Exception {
        SslHandler tls = handler();
        EmbeddedChannel channel = new EmbeddedChannel(tls);

        assertThatThrownBy(() -> channel.writeInbound(Unpooled.copiedBuffer("plain text", US_ASCII)))
                .isInstanceOf(DecoderException.class);
        assertThat(TlsIdentity.isDisconnect(tls.handshakeFuture().cause())).isFalse();
        channel.finishAndReleaseAll();
    }

    private static final class BrokenPipe extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            promise.tryFailure(new IOException("Broken pipe"));
        }
    }
}
