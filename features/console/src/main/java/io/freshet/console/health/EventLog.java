// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.CatalogCommandTypes.EntryChange;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The latest events of the cluster. They are entries of the quorum's catalog, so they survive any restart. Each broker also shows those
 * that it has seen and that are not stored yet, for example while the quorum has no leader. Thread-safe.
 */
public final class EventLog {
    /** The limit for events about topics, and that for the others, so that neither kind displaces the other. */
    private static final int KEPT = 100;

    private static final String PREFIX = "event\u001f";
    private static final Comparator<Event> NEWEST_FIRST =
            Comparator.comparingLong(Event::atMs).thenComparing(Event::text).reversed();
    private static final int MAX_TEXT_LENGTH = 1_000;

    private final MetadataNode metadata;
    private final Set<Event> unstored = new HashSet<>();

    EventLog(MetadataNode metadata) {
        this.metadata = metadata;
    }

    static String lostSession(int brokerId) {
        return "session/" + brokerId;
    }

    static String departure(int brokerId, long brokerEpoch) {
        return "departure/" + brokerId + "/" + brokerEpoch;
    }

    Optional<Event> newest(String key) {
        return all().stream().filter(event -> event.key().equals(key)).findFirst();
    }

    synchronized void add(Event event) {
        String text =
                event.text().substring(0, Math.min(MAX_TEXT_LENGTH, event.text().length()));
        unstored.add(new Event(
                event.atMs(), event.nodeId(), event.level(), text, event.topic(), event.key(), event.endedEpoch()));
        if (unstored.size() > 4 * KEPT) {
            unstored.retainAll(latest(unstored.stream()));
        }
    }

    private synchronized List<Event> unstored() {
        return List.copyOf(unstored);
    }

    /** Newest first. */
    public List<Event> all() {
        List<Event> own = unstored(); // first, because an event moves from there to the quorum
        return List.copyOf(
                latest(Stream.concat(own.stream(), stored().values().stream().map(EventLog::decode))));
    }

    /** Counts times, because a broker of 0.4.0 stores an event again without its epoch. */
    long count(String key, long sinceMs) {
        return all().stream()
                .filter(event -> event.key().equals(key) && event.atMs() >= sinceMs)
                .map(Event::atMs)
                .distinct()
                .count();
    }

    /** Newest first. Of the reports of one session's end, the earliest is kept. */
    static Set<Event> latest(Stream<Event> events) {
        Map<Object, Event> distinct = new HashMap<>();
        events.forEach(event -> distinct.merge(
                event.endedEpoch() == null ? event : List.of(event.nodeId(), event.endedEpoch()),
                event,
                BinaryOperator.maxBy(NEWEST_FIRST)));
        int[] counts = new int[2];
        Set<Event> kept = new LinkedHashSet<>();
        for (Event event : distinct.values().stream().sorted(NEWEST_FIRST).toList()) {
            if (counts[event.topic() == null ? 0 : 1]++ < KEPT) {
                kept.add(event);
            }
        }
        return kept;
    }

    private Map<String, String> stored() {
        return metadata.catalog().startingWith(PREFIX);
    }

    /** Stores the new events and removes the oldest. Never fails; what is not stored is retried by the next call. */
    CompletableFuture<?> store() {
        List<Event> own = unstored();
        if (own.isEmpty() || FreshetVersion.of(metadata.image()) < FreshetVersion.SCALE) {
            return CompletableFuture.completedFuture(null);
        }
        Map<String, String> present = stored();
        Map<String, String> wanted = new HashMap<>();
        for (Event event :
                latest(Stream.concat(own.stream(), present.values().stream().map(EventLog::decode)))) {
            byte[] json = PeerRequest.encode(event);
            wanted.put(PREFIX + UUID.nameUUIDFromBytes(json), new String(json, StandardCharsets.UTF_8));
        }
        List<EntryChange> changes = Stream.concat(present.keySet().stream(), wanted.keySet().stream())
                .filter(name -> present.containsKey(name) != wanted.containsKey(name))
                .map(name -> new EntryChange(name, present.get(name), wanted.get(name)))
                .toList();
        return (changes.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : metadata.controller().swapCatalogEntries(changes))
                .handle((isStored, error) -> error == null && isStored && forget(own));
    }

    private synchronized boolean forget(List<Event> stored) {
        return unstored.removeAll(Set.copyOf(stored));
    }

    private static Event decode(String json) {
        return PeerRequest.decode(StandardCharsets.UTF_8.encode(json), Event.class);
    }
}
