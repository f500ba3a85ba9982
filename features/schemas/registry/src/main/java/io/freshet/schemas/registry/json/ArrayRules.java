// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import java.math.BigDecimal;
import java.util.List;

/** The reader's keywords for the elements of arrays. */
record ArrayRules(Inclusion inclusion, Node reader, WriterConstraints written, Problems problems) {
    void check() {
        BigDecimal maxItems = written.maximum("maxItems");
        int size = maxItems == null
                ? Integer.MAX_VALUE
                : maxItems.min(BigDecimal.valueOf(Integer.MAX_VALUE)).intValue();
        int writerTuple = written.nodes.stream()
                .mapToInt(node -> node.all("prefixItems").size())
                .max()
                .orElse(0);
        int readerTuple = reader.all("prefixItems").size();
        // The index after both tuples stands for all further elements.
        for (int index = 0;
                index <= Math.max(readerTuple, writerTuple) && index < size && !problems.isFull();
                index++) {
            WriterConstraints item = item(index);
            List<String> found = inclusion.check(reader.item(index), item);
            if (!found.isEmpty() && index < readerTuple && item.nodes.stream().allMatch(Node::acceptsAnything)) {
                problems.add(
                        "ITEM_ADDED_TO_OPEN_CONTENT_MODEL",
                        "the writer may write any value at index " + index
                                + ", but the reader restricts it. A tuple can only grow if the writer allows no additional items");
            } else {
                problems.addAll(found);
            }
        }
        if (reader.hasUniqueItems && size > 1 && written.nodes.stream().noneMatch(node -> node.hasUniqueItems)) {
            problems.add("LIMIT_NARROWED", "the reader has 'uniqueItems', but the writer may write duplicates");
        }
        if (reader.has("contains") && !isContained()) {
            problems.addUnjudged("contains");
        }
        if (reader.has("unevaluatedItems") && !reader.one("unevaluatedItems").acceptsAnything()) {
            problems.addUnjudged("unevaluatedItems");
        }
    }

    private WriterConstraints item(int index) {
        return inclusion.written(
                written.nodes.stream().map(node -> node.item(index)).toList());
    }

    private boolean isContained() {
        Node wanted = reader.one("contains");
        BigDecimal maximum = reader.numbers.get("maxContains");
        for (Node node : written.nodes) {
            if (node.has("contains") && minContains(node).compareTo(minContains(reader)) >= 0) {
                BigDecimal max = node.numbers.get("maxContains");
                if (maximum == null
                        ? inclusion.holds(wanted, inclusion.written(node.all("contains")))
                        : max != null
                                && max.compareTo(maximum) <= 0
                                && inclusion.equivalence.holds(wanted, node.one("contains"))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static BigDecimal minContains(Node node) {
        return node.numbers.getOrDefault("minContains", BigDecimal.ONE);
    }
}
