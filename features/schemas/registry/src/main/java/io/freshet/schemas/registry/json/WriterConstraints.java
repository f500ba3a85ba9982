// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.registry.format.Steps;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is known about a value that the writer may write: it is valid against all of {@link #nodes}. Disregarding one of their keywords only
 * admits more values, so it can never make an incompatible change look compatible.
 */
final class WriterConstraints {
    /** Includes the targets of their {@code $ref} and {@code allOf}. */
    final Set<Node> nodes = new LinkedHashSet<>();

    /** Empty if the nodes obviously contradict each other. */
    final Set<Kind> kinds = EnumSet.allOf(Kind.class);

    final Set<String> required = new LinkedHashSet<>();
    final @Nullable JsonNode constant;

    private final Steps steps;

    /** @param sign 1 for a lower bound, -1 for an upper bound */
    record Bound(BigDecimal value, boolean isExclusive, int sign) {
        boolean implies(Bound other) {
            int order = Integer.signum(value.compareTo(other.value)) * sign;
            return order > 0 || (order == 0 && (isExclusive || !other.isExclusive));
        }

        Bound forIntegers() {
            BigDecimal rounded = value.setScale(0, sign > 0 ? RoundingMode.CEILING : RoundingMode.FLOOR);
            return new Bound(
                    isExclusive && rounded.compareTo(value) == 0 ? rounded.add(BigDecimal.valueOf(sign)) : rounded,
                    false,
                    sign);
        }
    }

    WriterConstraints(Collection<Node> schemas, Steps steps) {
        this.steps = steps;
        Node single = null;
        Deque<Node> pending = new ArrayDeque<>(schemas);
        while (!pending.isEmpty()) {
            Node node = pending.remove();
            steps.take(2);
            if (nodes.add(node)) {
                steps.take(node.required.size());
                pending.addAll(node.all("$ref"));
                pending.addAll(node.all("allOf"));
                kinds.retainAll(node.kinds);
                required.addAll(node.required);
                single = node.constant == null ? single : node;
            }
        }
        constant = single == null ? null : single.constant;
        if (single != null && single.values != null) {
            Set<String> key = single.values.keySet();
            if (nodes.stream()
                    .anyMatch(
                            node -> node.values != null && !node.values.keySet().containsAll(key))) {
                kinds.clear();
            }
        }
        if (nodes.stream().anyMatch(node -> !node.numbers.isEmpty())) {
            removeImpossibleKinds();
        }
    }

    private void removeImpossibleKinds() {
        if (numbers("multipleOf").anyMatch(factor -> factor.scale() <= 0)) {
            kinds.remove(Kind.FRACTION);
        }
        Bound low = numberBound(1);
        Bound high = numberBound(-1);
        if (low != null && high != null && low.implies(new Bound(high.value(), !high.isExclusive(), 1))) {
            kinds.removeAll(Kind.named("number"));
        }
        removeIfContradictory(Kind.STRING, "minLength", "maxLength");
        removeIfContradictory(Kind.ARRAY, "minItems", "maxItems");
        removeIfContradictory(Kind.OBJECT, "minProperties", "maxProperties");
    }

    private void removeIfContradictory(Kind kind, String minimum, String maximum) {
        BigDecimal limit = kinds.contains(kind) ? maximum(maximum) : null;
        if (limit != null && minimum(minimum).compareTo(limit) > 0) {
            kinds.remove(kind);
        }
    }

    WriterConstraints and(Node... more) {
        return new WriterConstraints(
                Stream.concat(nodes.stream(), Stream.of(more)).toList(), steps);
    }

    /** The subschemas of a keyword in all nodes. */
    List<Node> all(String keyword) {
        steps.take(nodes.size());
        return nodes.stream().flatMap(node -> node.all(keyword).stream()).toList();
    }

    Stream<BigDecimal> numbers(String keyword) {
        return nodes.stream().flatMap(node -> Stream.ofNullable(node.numbers.get(keyword)));
    }

    /** For the keywords that limit a size. */
    BigDecimal minimum(String keyword) {
        return numbers(keyword)
                .reduce(BigDecimal.valueOf(keyword.equals("minProperties") ? required.size() : 0), BigDecimal::max);
    }

    /** For the keywords that limit a size; null if there is no limit. A closed object or tuple limits its size too. */
    @Nullable
    BigDecimal maximum(String keyword) {
        Stream<Integer> closed = nodes.stream().flatMap(node -> switch (keyword) {
            case "maxItems" ->
                node.one("items").kinds.isEmpty()
                        ? Stream.of(node.all("prefixItems").size())
                        : Stream.empty();
            case "maxProperties" ->
                node.one("additionalProperties").kinds.isEmpty() && !node.has("patternProperties")
                        ? Stream.of(node.all("properties").size())
                        : Stream.empty();
            default -> Stream.empty();
        });
        return Stream.concat(numbers(keyword), closed.map(BigDecimal::valueOf))
                .reduce(BigDecimal::min)
                .orElse(null);
    }

    /** The tightest bound of numbers on one side, or null. */
    @Nullable
    Bound numberBound(int sign) {
        return Stream.concat(
                        numbers(sign > 0 ? "minimum" : "maximum").map(value -> new Bound(value, false, sign)),
                        numbers(sign > 0 ? "exclusiveMinimum" : "exclusiveMaximum")
                                .map(value -> new Bound(value, true, sign)))
                .peek(bound -> steps.take(
                        1 + (bound.value().precision() + Math.abs(bound.value().scale())) / 20))
                .map(bound -> kinds.contains(Kind.FRACTION) ? bound : bound.forIntegers())
                .reduce((one, other) -> one.implies(other) ? one : other)
                .orElse(null);
    }
}
