// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which committed transaction must have been committed before which: the one whose sends another polled, and the one before of the
 * same process. Nothing may come before itself.
 */
final class Flow {
    private final List<Operation> transactions;
    private final List<List<Integer>> before = new ArrayList<>();
    private final List<List<Integer>> after = new ArrayList<>();

    Flow(List<Operation> transactions) {
        this.transactions = transactions;
        Map<String, Map<Long, Integer>> writers = new HashMap<>();
        for (int i = 0; i < transactions.size(); i++) {
            before.add(new ArrayList<>());
            after.add(new ArrayList<>());
            for (Step step : transactions.get(i).steps()) {
                if (step.isSend()) {
                    writers.computeIfAbsent(step.key(), any -> new HashMap<>()).put(step.value(), i);
                }
            }
        }
        Map<Integer, Integer> lastOfProcess = new HashMap<>();
        for (int i = 0; i < transactions.size(); i++) {
            Integer last = lastOfProcess.put(transactions.get(i).process(), i);
            if (last != null) {
                comesBefore(last, i);
            }
            for (Step step : transactions.get(i).steps()) {
                Integer writer = step.isSend()
                        ? null
                        : writers.getOrDefault(step.key(), Map.of()).get(step.value());
                if (writer != null && writer != i) {
                    comesBefore(writer, i);
                }
            }
        }
    }

    private void comesBefore(int first, int second) {
        after.get(first).add(second);
        before.get(second).add(first);
    }

    /** Takes away, again and again, what nothing comes before; what is left hangs on a circle. */
    void evaluate(Findings findings) {
        int[] waitsFor = before.stream().mapToInt(List::size).toArray();
        Deque<Integer> free = new ArrayDeque<>();
        for (int i = 0; i < waitsFor.length; i++) {
            if (waitsFor[i] == 0) {
                free.add(i);
            }
        }
        while (!free.isEmpty()) {
            for (int next : after.get(free.remove())) {
                if (--waitsFor[next] == 0) {
                    free.add(next);
                }
            }
        }
        for (int i = 0; i < waitsFor.length; i++) {
            if (waitsFor[i] > 0) {
                findings.add(Anomaly.CIRCULAR_FLOW, "transactions in lines %s", circleBefore(i, waitsFor));
                return;
            }
        }
    }

    /** Goes back from one that is left, from each to another that is left before it, until one comes again. */
    private List<Long> circleBefore(int start, int[] waitsFor) {
        Set<Integer> seen = new LinkedHashSet<>();
        int at = start;
        while (seen.add(at)) {
            at = before.get(at).stream()
                    .filter(each -> waitsFor[each] > 0)
                    .findFirst()
                    .orElseThrow();
        }
        int again = at;
        return seen.stream()
                .dropWhile(each -> each != again)
                .map(each -> transactions.get(each).index())
                .toList();
    }
}
