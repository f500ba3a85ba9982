// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns three replicas to the WAL of every broker, so that each WAL spans three racks and the disks receive equal shares. All brokers
 * compute the same plan from the metadata, so they need not coordinate. A WAL's first replica is on its owner, or at least in its rack.
 * The third is the spare, so it is assigned last.
 */
final class ReplicaPlan {
    /** The nodes of a rack are adjacent. The largest rack comes first, because its brokers have the least choice. */
    private final List<Node> ring;

    private final int[] wals;

    private record Writer(int id, String rack, int ownIndex, List<Integer> chosen) {}

    private ReplicaPlan(List<Node> nodes) {
        Map<String, Long> sizes =
                nodes.stream().collect(Collectors.groupingBy(ReplicaPlan::rack, Collectors.counting()));
        this.ring = nodes.stream()
                .sorted(Comparator.comparingLong((Node node) -> -sizes.getOrDefault(rack(node), 0L))
                        .thenComparing(ReplicaPlan::rack)
                        .thenComparingInt(Node::id))
                .toList();
        this.wals = new int[ring.size()];
    }

    /** The IDs of all nodes: first those that the plan assigns to the broker, then their substitutes in order of preference. */
    static List<Integer> preference(ReplicaNodes cluster, int brokerId) {
        Map<Integer, String> writers = new TreeMap<>(cluster.writers());
        writers.putIfAbsent(brokerId, "");
        List<Node> present = cluster.nodes().stream()
                .filter(node -> node.role() != Role.ABSENT)
                .toList();
        Set<Integer> order = new LinkedHashSet<>(new ReplicaPlan(present).assign(writers, brokerId));
        cluster.nodes().forEach(node -> order.add(node.id()));
        return List.copyOf(order);
    }

    private List<Integer> assign(Map<Integer, String> racks, int brokerId) {
        List<Integer> ids = ring.stream().map(Node::id).toList();
        List<Writer> writers = racks.entrySet().stream()
                .map(entry ->
                        new Writer(entry.getKey(), entry.getValue(), ids.indexOf(entry.getKey()), new ArrayList<>()))
                .sorted(Comparator.comparingInt(writer -> writer.ownIndex < 0 ? ring.size() : writer.ownIndex))
                .toList();
        for (int position = 0; position < Math.min(WalPlacement.EXPRESS_STORES, ring.size()); position++) {
            for (Writer writer : writers) {
                int index = Collections.min(unchosen(writer), position == 0 ? asFirst(writer) : asNext(writer));
                writer.chosen.add(index);
                wals[index]++;
            }
        }
        Writer own = writers.stream()
                .filter(writer -> writer.id == brokerId)
                .findAny()
                .orElseThrow();
        List<Integer> substitutes = unchosen(own).stream().sorted(byLoad(own)).toList();
        return Stream.concat(own.chosen.stream(), substitutes.stream())
                .map(ids::get)
                .toList();
    }

    private List<Integer> unchosen(Writer writer) {
        return IntStream.range(0, ring.size())
                .boxed()
                .filter(index -> !writer.chosen.contains(index))
                .toList();
    }

    private Comparator<Integer> asFirst(Writer writer) {
        return Comparator.comparing((Integer index) ->
                        index != writer.ownIndex || ring.get(index).role() == Role.DRAINED)
                .thenComparing(index -> !isIn(index, writer.rack))
                .thenComparing(byLoad(writer));
    }

    private Comparator<Integer> asNext(Writer writer) {
        return Comparator.comparing((Integer index) ->
                        writer.chosen.stream().anyMatch(other -> isIn(index, rack(ring.get(other)))))
                .thenComparing(byLoad(writer));
    }

    /** Among equals, the next node in the ring is taken, so that no two WALs prefer the same one. */
    private Comparator<Integer> byLoad(Writer writer) {
        int origin = writer.chosen.isEmpty() ? writer.id : writer.chosen.get(writer.chosen.size() - 1);
        return Comparator.comparing((Integer index) -> ring.get(index).role())
                .thenComparingInt(index -> wals[index])
                .thenComparingInt(index -> Math.floorMod(index - origin, ring.size()));
    }

    private boolean isIn(int index, String rack) {
        return !rack.isEmpty() && rack.equals(ring.get(index).rack());
    }

    private static String rack(Node node) {
        return Objects.requireNonNullElse(node.rack(), "");
    }
}
