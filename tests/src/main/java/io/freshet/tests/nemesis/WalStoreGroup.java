// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/** The S3 server processes that hold a cluster's WALs. */
public record WalStoreGroup(List<Store> stores) implements AutoCloseable {
    /** Starts {@code count} servers that listen on {@code host}, and waits until they serve requests. */
    public static WalStoreGroup start(Path directory, String host, int count) throws IOException {
        WalStoreGroup group = new WalStoreGroup(new ArrayList<>());
        try {
            for (int i = 1; i <= count; i++) {
                group.stores.add(Store.fork(directory.resolve("wal-store-" + i), "wal", host));
            }
        } catch (IOException | RuntimeException e) {
            group.close();
            throw e;
        }
        return group;
    }

    public Store get(int index) {
        return stores.get(index);
    }

    /** The value of {@code wal.express.uris}. */
    public String uris() {
        return stores.stream().map(Store::uri).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException {
        Utils.closeAll(stores.toArray(Store[]::new));
    }
}
