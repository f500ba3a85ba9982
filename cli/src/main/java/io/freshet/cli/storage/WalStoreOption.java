// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.objectstore.ObjectStores;
import io.freshet.recovery.WalStoreOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** How a command reaches the stores of express WALs, and of S3 WALs in a store of their own. */
final class WalStoreOption {
    @Option(
            names = "--wal-store",
            arity = "2",
            hideParamSyntax = true,
            paramLabel = "RECORDED_URI URI",
            description =
                    "Use URI for the WAL store that the cluster has recorded as RECORDED_URI. May be specified more than once.")
    List<String> pairs = new ArrayList<>();

    @Option(
            names = "--take-over-wal-stores",
            description =
                    "Confirm that the cluster of the original bucket is gone, so that a copy of the bucket may use its WAL stores.")
    boolean takesOver;

    WalStoreOption() {}

    WalStoreOptions options() {
        Map<String, String> uris = new HashMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            ObjectStores.address(pairs.get(i + 1)); // a malformed URI must not pass for a store that is gone
            uris.put(pairs.get(i), pairs.get(i + 1));
        }
        return new WalStoreOptions(uris, takesOver);
    }
}
