// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The transactions of a history, each judged as a whole when the history is over: one of unknown outcome was committed if any of
 * its sends has been read.
 */
final class Transactions {
    private final Function<String, KeyLog> logs;
    private final Findings findings;
    private final List<Operation> perhapsCommitted = new ArrayList<>();

    Transactions(Function<String, KeyLog> logs, Findings findings) {
        this.logs = logs;
        this.findings = findings;
    }

    /** The transaction's records cannot have been read yet. */
    void committing(Operation transaction) {
        for (Step step : transaction.steps()) {
            if (fate(step).isPolled()) {
                report(Anomaly.EARLY_READ, transaction, step);
            }
        }
    }

    /** One has ended, or its client knows no more. */
    void add(Operation transaction) {
        readOwnWrites(transaction);
        if (transaction.type() != Operation.Type.FAIL) {
            perhapsCommitted.add(transaction);
            sends(transaction).forEach(step -> fate(step).isPart = true);
        }
    }

    private void readOwnWrites(Operation transaction) {
        Set<List<Object>> own = new HashSet<>();
        for (Step step : transaction.steps()) {
            if (step.isSend()) {
                own.add(List.of(step.key(), step.value()));
            }
        }
        for (Step step : transaction.steps()) {
            if (!step.isSend() && own.contains(List.of(step.key(), step.value()))) {
                report(Anomaly.PRECOMMITTED_READ, transaction, step);
            }
        }
    }

    /** All polls have been seen. */
    void evaluate() {
        List<Operation> committed = new ArrayList<>();
        for (Operation transaction : perhapsCommitted) {
            if (isCommitted(transaction)) {
                committed.add(transaction);
            }
        }
        consumed(committed);
        new Flow(committed).evaluate(findings);
    }

    private boolean isCommitted(Operation transaction) {
        List<Step> sends = sends(transaction);
        List<Step> unread =
                sends.stream().filter(step -> !fate(step).isPolled()).toList();
        boolean isAcknowledged = transaction.type() == Operation.Type.OK;
        if (unread.size() == sends.size()) {
            if (isAcknowledged && !sends.isEmpty()) {
                report(Anomaly.LOST_COMMIT, transaction, sends.get(0));
            }
            return isAcknowledged;
        }
        if (!unread.isEmpty()) {
            report(Anomaly.TORN_TRANSACTION, transaction, unread.get(0));
        }
        if (!isAcknowledged) {
            sends.forEach(step -> logs.apply(step.key()).acked(step.value(), step.offset(), transaction.timeNanos()));
        }
        return true;
    }

    private void consumed(List<Operation> committed) {
        Map<String, TreeMap<Long, Operation>> consumers = new HashMap<>();
        for (Operation transaction : committed) {
            for (Step step : transaction.steps()) {
                if (!step.isSend()
                        && consumers
                                        .computeIfAbsent(step.key(), any -> new TreeMap<>())
                                        .put(step.offset(), transaction)
                                != null) {
                    report(Anomaly.CONSUMED_TWICE, transaction, step);
                }
            }
        }
        consumers.forEach((key, consumed) -> {
            for (long offset : logs.apply(key).offsets()) {
                if (offset > consumed.firstKey() && offset < consumed.lastKey() && !consumed.containsKey(offset)) {
                    findings.add(Anomaly.NOT_CONSUMED, "%s offset %d", key, offset);
                }
            }
        });
    }

    private void report(Anomaly anomaly, Operation transaction, Step step) {
        findings.add(
                anomaly,
                "%s value %d at offset %d, transaction of process %d in line %d",
                step.key(),
                step.value(),
                step.offset(),
                transaction.process(),
                transaction.index());
    }

    private KeyLog.Fate fate(Step step) {
        return logs.apply(step.key()).fate(step.value());
    }

    private static List<Step> sends(Operation transaction) {
        return transaction.steps().stream().filter(Step::isSend).toList();
    }
}
