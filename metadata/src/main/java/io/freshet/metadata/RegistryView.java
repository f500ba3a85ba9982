// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One revision of the schema registry as applied on this node. An open view delays the node's shutdown. */
public interface RegistryView extends RegistryStore.View {
    RegistryView EMPTY = new RegistryView() {
        @Override
        public long revision() {
            return 0;
        }

        @Override
        public int checksum() {
            return 0;
        }

        @Override
        public int checksum(long revision) {
            return 0;
        }

        @Override
        public @Nullable String get(String key) {
            return null;
        }

        @Override
        public List<Entry> scan(String prefix, String after, int limit) {
            return List.of();
        }

        @Override
        public void close() {}
    };

    /** The {@link RegistryCommit#checksum} of this revision; 0 before the first commit. */
    int checksum();

    /** The same for an earlier revision. */
    int checksum(long revision);
}
