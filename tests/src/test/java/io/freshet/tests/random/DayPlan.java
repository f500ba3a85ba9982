// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The layout and the events of a bad day. Nodes are identified by rank, because the election decides which ID has which role: rank 0 is the
 * first active controller, ranks 1 and 2 are the other voters, and the remaining ranks are only brokers.
 */
record DayPlan(long seed, int nodes, boolean hasDedicatedControllers, boolean hasRacks, List<Event> events) {
    static final int VOTERS = 3;
    static final int MAX_NODES = 6;
    static final int PARTITIONS_PER_BROKER = 2;
    private static final int LAST_SECOND = 40;
    private static final List<Integer> SYNC_DELAYS_MS = List.of(300, 700, 700, 2000);

    enum Kind {
        STOP,
        CRASH,
        FREEZE,
        SLOW_DISK,
        FULL_DISK,
        CUT_LINK,
        SLOW_STORE,
        SILENT_STORE,
        REJECTING_STORE;

        boolean isOfProcess() {
            return compareTo(FREEZE) <= 0;
        }

        boolean isOfStore() {
            return compareTo(SLOW_STORE) >= 0;
        }
    }

    /** @param ranks the affected node, followed by those to which its links are cut; empty for the store */
    record Event(Kind kind, List<Integer> ranks, int beginSeconds, int endSeconds, int syncDelayMs) {
        private String text() {
            return "%2d to %2d s: %s%s%s"
                    .formatted(
                            beginSeconds,
                            endSeconds,
                            kind,
                            ranks.isEmpty() ? "" : " of " + name(ranks.get(0)),
                            switch (kind) {
                                case SLOW_DISK -> ", " + syncDelayMs + " ms per sync";
                                case CUT_LINK ->
                                    " to "
                                            + ranks.stream()
                                                    .skip(1)
                                                    .map(DayPlan::name)
                                                    .toList();
                                default -> "";
                            });
        }
    }

    /** A long event, and one or two that begin during it. A node has at most one event, and so have the links and the store. */
    static DayPlan draw(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        int nodes = List.of(3, 3, 4, 5, 6, 6).get(random.nextInt(6));
        boolean hasDedicatedControllers = nodes >= VOTERS + 2 && random.nextInt(3) > 0;
        List<Integer> spared = shuffled(nodes, random);
        if (random.nextInt(3) == 0) {
            Collections.swap(spared, 0, spared.indexOf(0));
        }
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        List<Event> events = new ArrayList<>();
        int count = 2 + random.nextInt(2);
        for (int i = 0; i < count && !spared.isEmpty(); i++) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            kinds.removeIf(
                    other -> (kind.isOfStore() && other.isOfStore()) || (kind == Kind.CUT_LINK && other == kind));
            int begin = i == 0 ? 2 : 5 + random.nextInt(20);
            int victims = kind.isOfProcess() && spared.size() > 1 && random.nextInt(5) < 2 ? 2 : 1;
            for (int victim = 0; victim < victims; victim++) {
                List<Integer> ranks = new ArrayList<>(kind.isOfStore() ? List.of() : List.of(spared.remove(0)));
                if (kind == Kind.CUT_LINK) {
                    List<Integer> others = shuffled(nodes, random);
                    others.removeAll(ranks);
                    ranks.addAll(others.subList(0, 1 + random.nextInt(2)));
                }
                int seconds = events.isEmpty()
                        ? 32 + random.nextInt(7)
                        : random.nextBoolean() ? 2 + random.nextInt(5) : 15 + random.nextInt(15);
                int syncDelayMs = SYNC_DELAYS_MS.get(random.nextInt(SYNC_DELAYS_MS.size()));
                events.add(new Event(kind, ranks, begin, Math.min(LAST_SECOND, begin + seconds), syncDelayMs));
            }
        }
        events.sort(Comparator.comparing(Event::beginSeconds));
        return new DayPlan(seed, nodes, hasDedicatedControllers, random.nextBoolean(), events);
    }

    private static List<Integer> shuffled(int nodes, Random random) {
        List<Integer> ranks = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
        Collections.shuffle(ranks, random);
        return ranks;
    }

    static String name(int rank) {
        return List.of("active controller", "voter A", "voter B", "broker A", "broker B", "broker C")
                .get(rank);
    }

    int brokers() {
        return hasDedicatedControllers ? nodes - VOTERS : nodes;
    }

    boolean isBroker(int rank) {
        return rank >= nodes - brokers();
    }

    int replicationFactor() {
        return Math.min(3, brokers());
    }

    /** The ranks of each partition's replicas, the leader first. A leader's partitions have different followers, as in Kafka's placement. */
    List<List<Integer>> replicas() {
        return IntStream.range(0, PARTITIONS_PER_BROKER * brokers())
                .mapToObj(partition -> IntStream.range(0, replicationFactor())
                        .mapToObj(i -> nodes
                                - brokers()
                                + Math.floorMod(partition + (partition < brokers() ? i : -i), brokers()))
                        .toList())
                .toList();
    }

    /**
     * For how many brokers it depends on the placement whether their partitions lose two replicas. Each failed broker after the first can
     * complete such a pair.
     */
    int brokersDependingOnPlacement() {
        if (brokers() <= replicationFactor()
                || events.stream().mapToInt(event -> event.ranks.size()).sum() < 2) {
            return 0;
        }
        long failed = events.stream()
                .filter(event ->
                        (event.kind.isOfProcess() || event.kind == Kind.FULL_DISK) && isBroker(event.ranks.get(0)))
                .count();
        return (int) Math.max(1, failed - 1);
    }

    /** Whether a broker is frozen, and another fault makes the clients refresh their metadata. */
    boolean refreshesDuringFreeze() {
        List<Event> ofBrokers = events.stream()
                .filter(event -> event.ranks.stream().anyMatch(this::isBroker))
                .toList();
        return ofBrokers.size() > 1 && ofBrokers.stream().anyMatch(event -> event.kind == Kind.FREEZE);
    }

    String text() {
        return "Seed %d: %d nodes, %s controllers, %s"
                        .formatted(
                                seed,
                                nodes,
                                hasDedicatedControllers ? "dedicated" : "combined",
                                hasRacks ? "three racks" : "no racks")
                + events.stream().map(event -> "\n  " + event.text()).collect(Collectors.joining());
    }
}
