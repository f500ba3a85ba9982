// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Evaluates all gates concurrently. Thread-safe. */
final class Gates {
    private static final long LIMIT_MS = 30_000;

    /** The comparison grows with the partitions, and each of its steps has a timeout. The command line waits for five minutes. */
    private static final long CONTENT_LIMIT_MS = 200_000;

    private final Checks checks;
    private final Clock clock;

    /** Finds what is wrong, in whole sentences that include what to do. */
    interface Checks {
        CompletableFuture<List<String>> findings(
                GatedStep step, Gate gate, Link link, List<LinkedTopic> topics, CutoverRequest request);
    }

    Gates(Checks checks, Clock clock) {
        this.checks = checks;
        this.clock = clock;
    }

    List<GateResult> evaluate(GatedStep step, Link link, List<LinkedTopic> topics, CutoverRequest request) {
        Function<Gate, CompletableFuture<List<String>>> start = gate -> CompletableFuture.completedFuture(gate)
                .thenCompose(same -> checks.findings(step, gate, link, topics, request));
        Map<Gate, GateResult> results = new EnumMap<>(Gate.class);
        for (Set<Gate> round : step.rounds()) {
            Deadline deadline = new Deadline(clock, round.contains(Gate.SCHEMAS) ? CONTENT_LIMIT_MS : LIMIT_MS);
            round.stream()
                    .collect(Collectors.toMap(gate -> gate, start))
                    .forEach((gate, findings) -> results.put(gate, result(gate, findings, deadline, request)));
        }
        return List.copyOf(results.values());
    }

    private static GateResult result(
            Gate gate, CompletableFuture<List<String>> check, Deadline deadline, CutoverRequest request) {
        List<String> findings;
        try {
            findings = MessageSummaries.firstOf(deadline.await("evaluating the gate", check));
        } catch (FreshetException e) {
            findings = List.of(MessageSummaries.of(e.getMessage())
                    + " Retry. If this persists, check that the source is reachable and that the link's user has the required permissions."
                    + (deadline.isOver() ? " For a large link, select fewer topics with --topics." : ""));
        }
        GateResult.Status failed =
                request.accepted().contains(gate) ? GateResult.Status.ACCEPTED : GateResult.Status.FAILED;
        return new GateResult(gate.label(), findings.isEmpty() ? GateResult.Status.PASSED : failed, findings);
    }
}
