// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import io.freshet.schemas.registry.format.Steps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognizes schemas that have the same assertions throughout, so that what did not change needs no judgment. Not thread-safe. */
final class Equivalence {
    private final Steps steps;
    private final Map<Pair, Boolean> known = new HashMap<>();

    private record Pair(Node left, Node right) {}

    private record Visit(Pair pair, @Nullable Visit parent) {}

    Equivalence(Steps steps) {
        this.steps = steps;
    }

    boolean holds(Node left, Node right) {
        steps.take(1);
        Pair start = new Pair(left, right);
        Boolean result = known.get(start);
        if (result != null) {
            return result;
        }
        Set<Pair> seen = new HashSet<>(List.of(start));
        Deque<Visit> pending = new ArrayDeque<>(List.of(new Visit(start, null)));
        while (!pending.isEmpty()) {
            Visit visit = pending.remove();
            Boolean earlier = known.get(visit.pair());
            if (earlier == null ? !expand(visit, seen, pending) : !earlier) {
                for (Visit differing = visit; differing != null; differing = differing.parent()) {
                    known.put(differing.pair(), false);
                }
                return false;
            }
        }
        seen.forEach(pair -> known.put(pair, true));
        return true;
    }

    /** Returns false if the two nodes themselves differ. */
    private boolean expand(Visit visit, Set<Pair> seen, Deque<Visit> pending) {
        Node left = visit.pair().left();
        Node right = visit.pair().right();
        steps.take(1 + Math.min(left.weight(), right.weight()));
        if (!left.hasSameAssertions(right) || !left.children.keySet().equals(right.children.keySet())) {
            return false;
        }
        for (Map.Entry<String, Map<String, Node>> keyword : left.children.entrySet()) {
            Map<String, Node> others = right.named(keyword.getKey());
            if (others.size() != keyword.getValue().size()) {
                return false;
            }
            for (Map.Entry<String, Node> child : keyword.getValue().entrySet()) {
                steps.take(1);
                Node other = others.get(child.getKey());
                if (other == null) {
                    return false;
                }
                Pair pair = new Pair(child.getValue(), other);
                if (seen.add(pair)) {
                    pending.add(new Visit(pair, visit));
                }
            }
        }
        return true;
    }
}
