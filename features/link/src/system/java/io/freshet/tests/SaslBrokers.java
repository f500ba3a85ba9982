// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import io.freshet.command.local.LocalClusterNode;
import io.freshet.command.local.LocalZones;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/** Brokers in this process with a second listener, {@code SASL}, which the settings must configure. */
public final class SaslBrokers {
    public final BrokersInOneProcess brokers;

    /** @param addresses of the second listeners, one for each broker */
    public SaslBrokers(Path directory, List<String> addresses, Map<String, String> settings) {
        brokers = new BrokersInOneProcess(directory, addresses.size(), Map.of(), Map.of(), LocalZones.NONE, node -> {
            Map<String, String> own = new HashMap<>(settings);
            own.put("listeners", listeners(node) + ",SASL://" + addresses.get(node.id() - 1));
            return own;
        });
    }

    private static String listeners(LocalClusterNode node) {
        try {
            return Utils.loadProps(node.propertiesFile().toString()).getProperty("listeners");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all brokers have the ACLs and other metadata that any of them has. */
    public void awaitMetadata() {
        brokers.awaitMetadata();
    }
}
