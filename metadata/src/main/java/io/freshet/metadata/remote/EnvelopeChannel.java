// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.log.ClockTime;
import io.freshet.metadata.log.ConnectionIds;
import io.freshet.rpc.EnvelopeProtocol;
import io.freshet.rpc.SendLoop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;

/** Sends each command in an ENVELOPE request to the other node's controller listener. */
public final class EnvelopeChannel implements CommandChannel {
    private final SendLoop loop;
    private final ConnectionIds ids = new ConnectionIds();

    /** Starts the channel. */
    public EnvelopeChannel(EnvelopeSettings settings, Clock clock) {
        this(settings, clock, "freshet-commands");
    }

    /** Starts the channel on a thread of this name. */
    public EnvelopeChannel(EnvelopeSettings settings, Clock clock, String threadName) {
        loop = new SendLoop(
                threadName, settings.connections(), settings.security().get(), new ClockTime(clock));
    }

    @Override
    public CompletableFuture<ByteBuffer> send(Node to, ByteBuffer command, long timeoutMs) {
        return loop.send(
                ids.of(to),
                EnvelopeProtocol.METADATA_COMMAND.wrap(List.of(command)),
                new SendLoop.Timeouts(timeoutMs, timeoutMs),
                response -> dataOf(to, (EnvelopeResponse) response.responseBody()),
                failure -> failure.wasSent() ? lost(to, failure.describe()) : notSent(to, failure.describe()));
    }

    @Override
    public void close() {
        loop.close();
    }

    private static ByteBuffer dataOf(Node from, EnvelopeResponse response) {
        if (response.error() != Errors.NONE || response.responseData() == null) {
            throw lost(from, "the node responded with " + response);
        }
        return response.responseData();
    }

    private static FreshetException lost(Node to, String why) {
        return new FreshetException(
                ErrorKind.INDETERMINATE,
                "A metadata command was sent to " + name(to) + ", but no response was received: " + why
                        + "; check whether the change was applied");
    }

    private static FreshetException notSent(Node to, String why) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, "A metadata command did not reach " + name(to) + ": " + why + "; retry");
    }

    private static String name(Node node) {
        return "node " + node.id() + " at " + node.host() + ":" + node.port();
    }
}
