// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.protocol.KafkaRequest;

/** What a caller needs for a request as a whole, asked before the request reaches its handler. */
@FunctionalInterface
public interface AuthorizationCheck {
    /** Allows every caller: the API reveals only what is supported, or its handler authorizes each resource separately. */
    AuthorizationCheck OPEN = (request, permissions) -> {};

    /** Throws Kafka's exception for a caller that may not go on. */
    void check(KafkaRequest request, Permissions permissions);
}
