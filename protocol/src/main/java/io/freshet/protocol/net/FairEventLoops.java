// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Event loops that serve sockets and timers while their task queues are busy. By default, Netty runs tasks for up to a second, so the
 * turns of {@link FairWrites} would delay the requests of all other connections.
 */
final class FairEventLoops extends MultiThreadIoEventLoopGroup {
    /** Netty checks this limit after every 64 tasks. */
    private static final long MAX_TASK_TIME_MS = 1;

    FairEventLoops(int threads, ThreadFactory factory, IoHandlerFactory transport) {
        super(threads, factory, transport);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory transport, Object... args) {
        return new SingleThreadIoEventLoop(
                this, executor, transport, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), MAX_TASK_TIME_MS);
    }
}
