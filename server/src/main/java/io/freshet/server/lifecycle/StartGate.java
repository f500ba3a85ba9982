// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import org.jspecify.annotations.Nullable;

/** A controller listener must be open before Raft starts; requests of other nodes that come before it serves are turned away. */
public final class StartGate implements RequestHandler {
    private volatile @Nullable RequestHandler handler;

    public void open(RequestHandler served) {
        handler = served;
    }

    @Override
    public void handle(KafkaRequest request) {
        RequestHandler served = handler;
        if (served == null) {
            request.disconnect("the broker is still starting");
        } else {
            served.handle(request);
        }
    }
}
