// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The S3 server processes that hold a cluster's WALs. */
public record WalStoreGroup(List<WalStoreProcess> stores) implements AutoCloseable {
    /** Starts {@code count} servers that listen on {@code host}, and waits until they serve requests. */
    public static WalStoreGroup start(Path directory, String host, int count) throws IOException {
        WalStoreGroup group = new WalStoreGroup(new ArrayList<>());
        try {
            for (int i = 1; i <= count; i++) {
                group.stores.add(WalStoreProcess.launch(directory.resolve("wal-store-" + i), host));
            }
            for (WalStoreProcess store : group.stores) {
                store.awaitReady();
            }
        } catch (IOException | RuntimeException e) {
            group.close();
            throw e;
        }
        return group;
    }

    public WalStoreProcess get(int index) {
        return stores.get(index);
    }

    /** The value of {@code wal.express.uris}. */
    public String uris() {
        return stores.stream().map(WalStoreProcess::uri).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        stores.forEach(WalStoreProcess::close);
    }
}
