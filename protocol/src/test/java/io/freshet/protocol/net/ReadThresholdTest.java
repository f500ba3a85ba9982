// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadThresholdTest {
    private static final int KIB = 1024;

    private final List<Object> marks = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        public ChannelConfig config() {
            return new DefaultChannelConfig(this) {
                @Override
                public <T> boolean setOption(ChannelOption<T> option, T value) {
                    return option.equals(ReadThreshold.LOW_WATER_MARK) && marks.add(value);
                }
            };
        }
    };
    private int missingBytes;

    @BeforeEach
    void open() {
        channel.freezeTime();
        channel.pipeline().addLast(new ReadThreshold(() -> missingBytes));
    }

    @AfterEach
    void close() {
        channel.close();
    }

    private void readUntilMissing(int bytes) {
        missingBytes = bytes;
        channel.pipeline().fireChannelReadComplete();
    }

    @Test
    void itNeverWaitsForMoreThanTheClientMustStillSend() {
        for (int missingKib : new int[] {0, 1000, 700, 100, 40, 0}) {
            readUntilMissing(missingKib * KIB);
        }

        assertThat(marks).containsExactly(256 * KIB, 84 * KIB, 1);
    }

    @Test
    void whatASlowClientHasSentIsReadAfterAMoment() {
        for (int i = 0; i < 2; i++) {
            readUntilMissing(1000 * KIB - i);
            channel.advanceTimeBy(ReadThreshold.MAX_WAIT_MS, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }

        assertThat(marks).containsExactly(256 * KIB, 1, 256 * KIB, 1);
    }
}
