// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestReaderTest {
    private static final int STEP_SECONDS = RequestReader.LONGEST_SECONDS / 4;

    private final EmbeddedChannel channel =
            new EmbeddedChannel(new HttpServerCodec(), new RequestReader(new WebRoutes(), new BodyBudget(1000)));

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void send(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
        channel.advanceTimeBy(STEP_SECONDS, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void aClientThatAsksNowAndThenStaysConnected() {
        for (int i = 0; i < 10; i++) {
            send("GET / HTTP/1.1\r\n\r\n");
            assertThat(channel.<Object>readInbound()).isInstanceOf(Incoming.class);
        }
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aRequestThatDoesNotEndLosesItsConnection() {
        send("GET / HTTP/1.1\r\n");
        for (int i = 0; i < 3 && channel.isOpen(); i++) {
            send("X-Header-" + i + ": slow\r\n");
        }
        assertThat(channel.isOpen()).isFalse();
    }
}
