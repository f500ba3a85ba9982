// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.state;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.metadata.CatalogEntries;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and changes the links in the metadata quorum. Thread-safe. */
public final class LinkStore {
    /** An entry holds at most 10,000 characters. */
    private static final int FINGERPRINTS_PER_ENTRY = 500;

    private final Supplier<CatalogEntries> entries;
    private final Function<List<EntryChange>, CompletableFuture<Boolean>> swap;
    private volatile Links cached = new Links(CatalogEntries.NONE);

    public LinkStore(MetadataNode metadata) {
        this(metadata::links, changes -> metadata.controller().swapLinkEntries(changes));
    }

    public LinkStore(Supplier<CatalogEntries> entries, Function<List<EntryChange>, CompletableFuture<Boolean>> swap) {
        this.entries = entries;
        this.swap = swap;
    }

    /** As applied on this node; the same object until something changes. */
    public Links current() {
        CatalogEntries now = entries.get();
        Links links = cached;
        if (!links.entries().equals(now)) {
            links = new Links(now);
            cached = links;
        }
        return links;
    }

    /** Begins an atomic change that succeeds only if what it changes is still as in {@code seen}. */
    public Change change(Links seen) {
        return new Change(seen);
    }

    /** Not thread-safe. */
    public final class Change {
        private final Links seen;
        private final Map<String, EntryChange> changes = new LinkedHashMap<>();

        private Change(Links seen) {
            this.seen = seen;
        }

        public Change put(Link link) {
            return set(Links.LINK + link.name(), encode(link));
        }

        public Change put(LinkedTopic topic) {
            return set(Links.TOPIC + topic.name(), encode(topic));
        }

        public Change put(LinkedTopic topic, CopyIncidents incidents) {
            return set(Links.INCIDENTS + topic.name(), encode(incidents));
        }

        /** Replaces {@link Links#created}. */
        public Change putCreated(Link link, String kind, Set<String> fingerprints) {
            String prefix = Links.CREATED + link.name() + "/" + kind + "/";
            removeAll(prefix);
            List<String> sorted = fingerprints.stream().sorted().toList();
            for (int i = 0; i < sorted.size(); i += FINGERPRINTS_PER_ENTRY) {
                set(
                        prefix + i,
                        String.join(" ", sorted.subList(i, Math.min(sorted.size(), i + FINGERPRINTS_PER_ENTRY))));
            }
            return this;
        }

        private void removeAll(String prefix) {
            seen.entries().startingWith(prefix).keySet().forEach(name -> set(name, null));
        }

        public Change remove(Link link) {
            removeAll(Links.CREATED + link.name() + "/");
            return set(Links.LINK + link.name(), null);
        }

        public Change remove(LinkedTopic topic) {
            if (seen.entries().get(Links.INCIDENTS + topic.name()).isPresent()) {
                set(Links.INCIDENTS + topic.name(), null);
            }
            return set(Links.TOPIC + topic.name(), null);
        }

        private Change set(String name, @Nullable String value) {
            changes.put(name, new EntryChange(name, seen.entries().get(name).orElse(null), value));
            return this;
        }

        /**
         * Completes when this node has applied the change. False if something else came first, or if the response to this change was lost
         * and another one followed it. After INDETERMINATE the change may still take effect.
         */
        public CompletableFuture<Boolean> commit() {
            return swap.apply(List.copyOf(changes.values()));
        }
    }

    private static String encode(Object value) {
        return new String(PeerRequest.encode(value), StandardCharsets.UTF_8);
    }
}
