// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

/** A topic that asks for more replicas than its WAL provides. Both texts lack their final period. */
public record ReplicaShortfall(String topic, String what, String advice) {}
