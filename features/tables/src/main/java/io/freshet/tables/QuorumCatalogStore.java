// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import io.freshet.tables.api.CatalogStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The quorum's catalog entries for threads that may block. */
record QuorumCatalogStore(MetadataNode node) implements CatalogStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Queries the quorum first, so that a commit that a client has observed on any broker is visible here. */
    @Override
    public Map<String, String> entries(String prefix) {
        Waiting.on(
                "Reading the catalog from the metadata quorum",
                TIMEOUT,
                node.controller().barrier());
        return node.catalog().startingWith(prefix);
    }

    @Override
    public boolean swap(List<Change> changes) {
        List<EntryChange> entries = changes.stream()
                .map(change -> new EntryChange(change.name(), change.expected(), change.next()))
                .toList();
        return Waiting.on(
                "The table commit to the metadata quorum",
                TIMEOUT,
                node.controller().swapCatalogEntries(entries));
    }
}
