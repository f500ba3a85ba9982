// SPDX-License-Identifier: Apache-2.0
/**
 * Secures the listeners and authenticates their clients, using Kafka's TLS and SASL classes and configuration keys. Instances are created
 * during startup, then used by event loops and handshake threads.
 */
@NullMarked
package io.freshet.broker.authentication;

import org.jspecify.annotations.NullMarked;
