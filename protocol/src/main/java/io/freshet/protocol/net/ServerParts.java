// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.protocol.EnabledApis;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.protocol.RequestHandler;
import io.freshet.protocol.ResponseMemory;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all connections of one server share.
 *
 * @param bulkMemory holds the frames of bulk connections while they are read
 * @param handshakes runs what takes long, or blocks, until a client is known
 * @param bulkLoops serve the connections of bulk transfers; their threads start with the first one
 */
record ServerParts(
        KafkaServerConfig config,
        RequestHandler handler,
        EnabledApis apis,
        RequestMemory memory,
        RequestMemory bulkMemory,
        RequestHeap heap,
        ProducePipelines pipelines,
        AbandonedRequests abandoned,
        ResponseMemory responses,
        ConnectionCounts counts,
        ConnectionRates rates,
        FailedAuthentications failedAuthentications,
        NetworkMetrics metrics,
        Clock clock,
        LogLimiter warnings,
        Executor handshakes,
        EventLoopGroup bulkLoops) {
    private static final Logger LOG = LoggerFactory.getLogger(NettyKafkaServer.class);

    /** Rate-limited, because any client can cause these warnings. */
    void warn(String message) {
        if (warnings.tryAcquire(clock.nanoTime())) {
            long suppressed = warnings.takeSuppressed();
            LOG.warn("{}{}", message, suppressed == 0 ? "" : " (" + suppressed + " similar messages suppressed)");
        }
    }
}
