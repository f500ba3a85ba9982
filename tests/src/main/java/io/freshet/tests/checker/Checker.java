// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs each key's log from a history, line by line, and reports anomalies. It runs in linear time except for sorting. Offsets may
 * have gaps because of transaction markers, so a value counts as "skipped" only if it was read or acknowledged at that offset.
 */
public final class Checker {
    private final Findings findings = new Findings();
    private final Totals totals = new Totals();
    private final Map<String, KeyLog> keys = new HashMap<>();
    private final Map<Integer, Session> sessions = new HashMap<>();
    private final List<Session.Jump> jumps = new ArrayList<>();
    private final Transactions transactions = new Transactions(this::log, findings);

    /** What a whole history shows. */
    public record Verdict(Findings findings, Totals totals) {
        public boolean isGood() {
            return findings.isEmpty();
        }
    }

    /** The next line. */
    public void add(Operation operation) {
        totals.countOperation();
        if (operation.type() == Operation.Type.INVOKE) {
            invoked(operation);
            return;
        }
        Session session = sessions.computeIfAbsent(operation.process(), any -> new Session(findings));
        switch (operation.function()) {
            case ASSIGN -> session.assigned(operation.keys());
            case SUBSCRIBE -> session.subscribed();
            case CRASH -> session.crashed();
            case SEND, POLL, TXN -> completed(operation, session);
            case ENDS -> ended(operation);
            case COMMIT -> throw new IllegalArgumentException("A commit has no line of its own for its outcome");
        }
    }

    private void invoked(Operation operation) {
        if (operation.function() == Operation.Function.COMMIT) {
            transactions.committing(operation);
            return;
        }
        for (Step step : operation.steps()) {
            if (step.isSend()) {
                log(step.key()).invoked(step.value());
            }
        }
    }

    private void completed(Operation operation, Session session) {
        if (operation.function() == Operation.Function.TXN) {
            transactions.add(operation);
        }
        for (Step step : operation.steps()) {
            if (step.isSend()) {
                sent(operation, step);
            } else {
                log(step.key()).polled(step.value(), step.offset(), operation.timeNanos());
            }
        }
        session.completed(operation, jumps);
    }

    private void sent(Operation operation, Step step) {
        boolean isAlone = operation.function() == Operation.Function.SEND;
        if (operation.type() == Operation.Type.OK || (isAlone && step.offset() != Step.UNKNOWN)) {
            log(step.key()).acked(step.value(), step.offset(), operation.timeNanos());
        } else if (operation.type() == Operation.Type.FAIL) {
            log(step.key()).failed(step.value());
        }
    }

    private void ended(Operation operation) {
        for (Step step : operation.steps()) {
            if (step.offset() < step.value()) {
                findings.add(
                        Anomaly.STUCK_END,
                        "%s: readers of committed records come to offset %d of %d",
                        step.key(),
                        step.offset(),
                        step.value());
            }
        }
    }

    private KeyLog log(String key) {
        return keys.computeIfAbsent(key, name -> new KeyLog(name, findings));
    }

    /** The history is over. */
    public Verdict finish() {
        transactions.evaluate();
        keys.values().forEach(log -> log.evaluate(totals));
        Map<String, long[]> offsets = new HashMap<>();
        keys.forEach((key, log) -> offsets.put(key, log.offsets()));
        for (Session.Jump jump : jumps) {
            evaluate(jump, offsets.getOrDefault(jump.key(), new long[0]));
        }
        return new Verdict(findings, totals);
    }

    private void evaluate(Session.Jump jump, long[] offsets) {
        @Nullable Long next = KeyLog.next(offsets, jump.from());
        if (next != null && next < jump.to()) {
            findings.add(
                    jump.isInternal() ? Anomaly.INT_POLL_SKIP : Anomaly.POLL_SKIP,
                    "%s: process %d went from offset %d to %d in line %d, past %d",
                    jump.key(),
                    jump.process(),
                    jump.from(),
                    jump.to(),
                    jump.index(),
                    next);
        }
    }
}
