// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import org.jspecify.annotations.Nullable;

/** Rejects the requests on a listener that must be open before its node can serve them, or after. */
public final class StartGate implements RequestHandler {
    private volatile @Nullable RequestHandler handler;

    public void open(RequestHandler served) {
        handler = served;
    }

    public void close() {
        handler = null;
    }

    public boolean isOpen() {
        return handler != null;
    }

    @Override
    public void handle(KafkaRequest request) {
        RequestHandler served = handler;
        if (served == null) {
            request.disconnect("the node is starting or stopping");
        } else {
            served.handle(request);
        }
    }
}
