// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.schemas.registry.json.WriterConstraints.Bound;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The reader's keywords that have no subschemas: types, enumerations, bounds and patterns. */
record ValueRules(Inclusion inclusion, Node reader, WriterConstraints written, Problems problems) {
    void check() {
        if (checkEnumeration() && !reader.kinds.containsAll(written.kinds)) {
            List<Kind> lost = written.kinds.stream()
                    .filter(kind -> !reader.kinds.contains(kind))
                    .toList();
            problems.add(
                    Collections.disjoint(reader.kinds, written.kinds) ? "TYPE_CHANGED" : "TYPE_NARROWED",
                    "the writer may write " + lost + ", but the reader accepts only " + reader.kinds
                            + ". Keep the writer's types in the reader");
        }
        reader.numbers.forEach(this::checkNumber);
        reader.opaque.forEach(this::checkOpaque);
    }

    /** Returns false if it reported a problem. */
    private boolean checkEnumeration() {
        Map<String, JsonNode> accepted = reader.values;
        if (accepted == null) {
            return true;
        }
        for (Node node : written.nodes) {
            inclusion.steps.take(node.values == null || node.values.size() > accepted.size() ? 1 : node.weight());
            if (node.values != null
                    && node.values.size() <= accepted.size()
                    && accepted.keySet().containsAll(node.values.keySet())) {
                return true;
            }
        }
        problems.add(
                "ENUM_NARROWED",
                written.constant == null
                        ? "the reader accepts only the values of its enum or const, but the writer may write others"
                        : "the writer may write " + Problems.quote(written.constant)
                                + ", which the reader's enum or const lacks. Keep the value");
        return false;
    }

    private void checkNumber(String keyword, BigDecimal limit) {
        inclusion.steps.take(written.nodes.size());
        boolean isMet = switch (keyword) {
            case "minimum", "exclusiveMinimum" ->
                !mayBeNumber() || isWithin(new Bound(limit, !keyword.equals("minimum"), 1));
            case "maximum", "exclusiveMaximum" ->
                !mayBeNumber() || isWithin(new Bound(limit, !keyword.equals("maximum"), -1));
            case "multipleOf" -> !mayBeNumber() || isMultipleOf(limit);
            case "minLength", "maxLength" -> isSizeWithin(Kind.STRING, keyword, limit);
            case "minItems", "maxItems" -> isSizeWithin(Kind.ARRAY, keyword, limit);
            case "minProperties", "maxProperties" -> isSizeWithin(Kind.OBJECT, keyword, limit);
            default -> true; // ArrayRules checks the bounds of "contains".
        };
        if (!isMet) {
            problems.add(
                    "LIMIT_NARROWED",
                    "the reader's " + Problems.quote(keyword) + " of " + Problems.quote(limit.toPlainString())
                            + " excludes values that the writer may write. The reader may only relax or remove a limit");
        }
    }

    private boolean mayBeNumber() {
        return mayBe(Kind.INTEGER) || mayBe(Kind.FRACTION);
    }

    private boolean mayBe(Kind kind) {
        return written.kinds.contains(kind) && reader.kinds.contains(kind);
    }

    private boolean isWithin(Bound limit) {
        Bound bound = written.numberBound(limit.sign());
        return bound != null && bound.implies(limit);
    }

    private boolean isMultipleOf(BigDecimal divisor) {
        Stream<BigDecimal> implied = written.kinds.contains(Kind.FRACTION) ? Stream.empty() : Stream.of(BigDecimal.ONE);
        return Stream.concat(written.numbers("multipleOf"), implied).anyMatch(factor -> {
            int scale = Math.max(factor.scale(), divisor.scale());
            inclusion.steps.take(
                    1 + (factor.precision() + divisor.precision() + Math.abs(factor.scale() - divisor.scale())) / 10);
            return factor.setScale(scale)
                            .unscaledValue()
                            .remainder(divisor.setScale(scale).unscaledValue())
                            .signum()
                    == 0;
        });
    }

    private boolean isSizeWithin(Kind kind, String keyword, BigDecimal limit) {
        if (!mayBe(kind)) {
            return true;
        }
        if (keyword.startsWith("min")) {
            return written.minimum(keyword).compareTo(limit) >= 0;
        }
        BigDecimal maximum = written.maximum(keyword);
        return maximum != null && maximum.compareTo(limit) <= 0;
    }

    private void checkOpaque(String keyword, String value) {
        inclusion.steps.take(written.nodes.size() * (1L + value.length() / 1_000));
        if ((Set.of("pattern", "format").contains(keyword) && !mayBe(Kind.STRING))
                || written.nodes.stream().anyMatch(node -> value.equals(node.opaque.get(keyword)))) {
            return;
        }
        JsonNode constant = written.constant;
        if (!keyword.equals("pattern")
                || constant == null
                || inclusion.patterns.match(value, constant.asText()) != Patterns.Match.YES) {
            problems.addUnjudged(keyword);
        }
    }
}
