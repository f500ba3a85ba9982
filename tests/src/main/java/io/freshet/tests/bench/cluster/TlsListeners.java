// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.cluster;

import io.freshet.tests.bench.TlsAccess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** An additional TLS listener for each of the {@link Nodes}. */
record TlsListeners(TlsAccess access, int firstPort) {
    static TlsListeners create(Path directory) throws IOException, InterruptedException {
        return new TlsListeners(TlsAccess.create(directory), Ports.free());
    }

    String address(int nodeId) {
        return "localhost:" + (firstPort + nodeId);
    }

    /** @param otherListeners empty, or a list that ends with a comma */
    Map<String, String> settings(int nodeId, String otherListeners) {
        Map<String, String> settings = new HashMap<>(access.server());
        settings.put("listeners", otherListeners + "SSL://" + address(nodeId));
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
        return settings;
    }
}
