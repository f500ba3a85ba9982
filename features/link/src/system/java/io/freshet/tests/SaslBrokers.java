// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import io.freshet.command.local.LocalZones;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Brokers in this process with a second listener, {@code SASL}, which the settings must configure. */
public final class SaslBrokers {
    public final EmbeddedCluster brokers;

    /** @param addresses of the second listeners, one for each broker */
    public SaslBrokers(Path directory, List<String> addresses, Map<String, String> settings) {
        brokers = new EmbeddedCluster(directory, addresses.size(), Map.of(), Map.of(), LocalZones.NONE, node -> {
            Map<String, String> own = new HashMap<>(settings);
            own.put("listeners", node.settings().get("listeners") + ",SASL://" + addresses.get(node.id() - 1));
            return own;
        });
    }

    /** Waits until all brokers have the ACLs and other metadata that any of them has. */
    public void awaitMetadata() {
        brokers.awaitMetadata();
    }
}
