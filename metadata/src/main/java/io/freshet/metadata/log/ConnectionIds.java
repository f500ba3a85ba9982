// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;

/**
 * Gives each further address of a node its own ID. Kafka's network client has one connection for each ID, and would keep using the one to a
 * node's previous address. Thread-safe.
 */
public final class ConnectionIds {
    private final Map<Node, Node> byAddress = new HashMap<>();
    private final Set<Integer> usedIds = new HashSet<>();

    public synchronized Node of(Node node) {
        return byAddress.computeIfAbsent(
                new Node(node.id(), node.host(), node.port()),
                added -> usedIds.add(added.id())
                        ? added
                        : new Node(Integer.MAX_VALUE - byAddress.size(), added.host(), added.port()));
    }
}
