// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.NetworkChannel;

/** Forwards everything except {@link #send} to another channel, and closes it. */
@SuppressWarnings("try") // close() may throw what the interface lets it
abstract class ForwardingChannel implements NetworkChannel {
    final NetworkChannel owned;

    ForwardingChannel(NetworkChannel owned) {
        this.owned = owned;
    }

    @Override
    public int newCorrelationId() {
        return owned.newCorrelationId();
    }

    @Override
    public ListenerName listenerName() {
        return owned.listenerName();
    }

    @Override
    public void close() throws Exception {
        owned.close();
    }
}
