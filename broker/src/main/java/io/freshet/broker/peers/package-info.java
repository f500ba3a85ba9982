// SPDX-License-Identifier: Apache-2.0
/**
 * Inter-broker queries for the console. Requests and responses are JSON, carried on the inter-broker listener by Kafka's ENVELOPE API,
 * which is not advertised to clients. Connections are opened on the first request.
 */
@NullMarked
package io.freshet.broker.peers;

import org.jspecify.annotations.NullMarked;
