// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

/** Handles parsed requests. Called on the connection's event loop, so it must not block. It may respond later from any thread. */
public interface RequestHandler {
    void handle(KafkaRequest request);
}
