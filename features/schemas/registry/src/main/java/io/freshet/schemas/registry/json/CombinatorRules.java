// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import java.util.Collections;
import java.util.List;

/** The reader's keywords that apply other schemas to the same value. */
record CombinatorRules(Inclusion inclusion, Node reader, WriterConstraints written, Problems problems) {
    void check() {
        for (String keyword : List.of("$ref", "allOf")) {
            for (Node part : reader.all(keyword)) {
                problems.addAll(inclusion.check(part, written));
            }
        }
        for (String keyword : List.of("anyOf", "oneOf")) {
            if (reader.has(keyword) && !isUnchanged(keyword)) {
                checkUnion(keyword);
            }
        }
        if (reader.has("not") && !isUnchanged("not") && !inclusion.excludes(written, reader.one("not"))) {
            problems.addUnjudged("not");
        }
        if (reader.has("if")) {
            checkCondition();
        }
    }

    private boolean isUnchanged(String keyword) {
        return written.nodes.stream().anyMatch(node -> isSame(keyword, node));
    }

    private boolean isSame(String keyword, Node writer) {
        return writer.all(keyword).size() == reader.all(keyword).size()
                && reader.named(keyword).entrySet().stream()
                        .allMatch(entry -> inclusion.equivalence.holds(
                                entry.getValue(), writer.named(keyword).getOrDefault(entry.getKey(), Node.NOTHING)));
    }

    private void checkUnion(String keyword) {
        if (!inclusion.cases.undecidedUnion(written).isEmpty()) {
            // Inclusion comes back with each of the writer's branches.
            problems.addUnjudged(keyword);
            return;
        }
        List<Node> branches = List.copyOf(reader.all(keyword));
        for (int i = 0; i < branches.size(); i++) {
            if (inclusion.isUnchanged(branches.get(i), written)) {
                checkOverlap(keyword, branches, i);
                return;
            }
        }
        List<String> closest = List.of();
        for (int i = 0; i < branches.size(); i++) {
            List<String> found = inclusion.check(branches.get(i), written);
            if (found.isEmpty()) {
                checkOverlap(keyword, branches, i);
                return;
            }
            if ((closest.isEmpty() || found.size() < closest.size())
                    && !Collections.disjoint(inclusion.written(List.of(branches.get(i))).kinds, written.kinds)) {
                closest = found;
            }
        }
        problems.add(
                "UNION_NARROWED",
                "no branch of the reader's " + Problems.quote(keyword) + " accepts every " + written.kinds
                        + " that the writer may write. Keep a branch for each of the writer's");
        problems.addAll(closest);
    }

    private void checkOverlap(String keyword, List<Node> branches, int accepting) {
        for (int i = 0; keyword.equals("oneOf") && i < branches.size(); i++) {
            if (i != accepting && !inclusion.excludes(written, branches.get(i))) {
                problems.add(
                        "ONE_OF_OVERLAPS",
                        "a value that the writer may write could match both branch " + accepting + " and branch " + i
                                + " of the reader's 'oneOf', which rejects it then. Use 'anyOf', or give each branch a required property with its own 'const'");
                return;
            }
        }
    }

    private void checkCondition() {
        Node condition = reader.one("if");
        WriterConstraints matching = written.and(condition);
        WriterConstraints other = written;
        for (Node node : written.nodes) {
            if (isSame("if", node)) {
                matching = matching.and(node.one("then"));
                other = other.and(node.one("else"));
            }
        }
        if (!inclusion.holds(reader.one("then"), matching) && !inclusion.excludes(written, condition)) {
            problems.addUnjudged("then");
        }
        if (!inclusion.holds(reader.one("else"), other) && !inclusion.holds(condition, written)) {
            problems.addUnjudged("else");
        }
    }
}
