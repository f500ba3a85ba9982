// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Threads;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class FairEventLoopsTest {
    private static final long TURN_NS = 100_000;

    private final EventLoopGroup loop = new FairEventLoops(1, Threads.factory("loop"), NioIoHandler.newFactory());
    private int turns;

    /** A timer that is due runs only after the loop has polled its sockets. */
    @Test
    void aChainOfTasksDoesNotKeepTheLoopFromItsSockets() throws Exception {
        try {
            Future<Integer> turnsBeforePoll = loop.submit(this::startTurns).get(30, SECONDS);

            assertThat(turnsBeforePoll.get(30, SECONDS)).isLessThan(128);
        } finally {
            loop.shutdownGracefully(0, 30, SECONDS).sync();
        }
    }

    private Future<Integer> startTurns() {
        takeTurn();
        return loop.schedule(() -> turns, 0, SECONDS);
    }

    private void takeTurn() {
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < TURN_NS) {
            Thread.onSpinWait();
        }
        if (++turns < 1000) {
            loop.execute(this::takeTurn);
        }
    }
}
