// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.cutover;

import io.freshet.broker.link.state.Link;
import io.freshet.broker.link.state.LinkedTopic;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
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
        CompletableFuture<List<String>> findings(Gate gate, Link link, List<LinkedTopic> topics, long quietMs);
    }

    Gates(Checks checks, Clock clock) {
        this.checks = checks;
        this.clock = clock;
    }

    List<GateResult> evaluate(Link link, List<LinkedTopic> topics, CutoverRequest request) {
        Function<Gate, CompletableFuture<List<String>>> start = gate -> CompletableFuture.completedFuture(gate)
                .thenCompose(same -> checks.findings(gate, link, topics, request.quietMs()));
        Map<Gate, GateResult> results = new EnumMap<>(Gate.class);
        // The slowest gates are first, and direct writers are last, so that the results that change are recent.
        List<EnumSet<Gate>> rounds = List.of(
                EnumSet.of(Gate.CONTENT, Gate.SCHEMAS),
                EnumSet.complementOf(EnumSet.of(Gate.CONTENT, Gate.SCHEMAS, Gate.DIRECT_WRITERS)),
                EnumSet.of(Gate.DIRECT_WRITERS));
        for (EnumSet<Gate> round : rounds) {
            Deadline deadline = new Deadline(clock, round.contains(Gate.CONTENT) ? CONTENT_LIMIT_MS : LIMIT_MS);
            round.stream()
                    .collect(Collectors.toMap(gate -> gate, start))
                    .forEach((gate, findings) -> results.put(gate, result(gate, findings, deadline, request)));
        }
        return List.copyOf(results.values());
    }

    /** Only the gate {@code schemas}, which also copies them. */
    GateResult evaluateSchemas(Link link, List<LinkedTopic> topics, CutoverRequest request) {
        return result(
                Gate.SCHEMAS,
                checks.findings(Gate.SCHEMAS, link, topics, request.quietMs()),
                new Deadline(clock, CONTENT_LIMIT_MS),
                request);
    }

    private static GateResult result(
            Gate gate, CompletableFuture<List<String>> check, Deadline deadline, CutoverRequest request) {
        List<String> findings;
        try {
            findings = Sentences.firstOf(deadline.await("evaluating the gate", check));
        } catch (FreshetException e) {
            findings = List.of(Sentences.of(e.getMessage())
                    + " Check that the source is reachable and that the link's user has the required permissions.");
        }
        GateResult.Status failed =
                request.accepted().contains(gate) ? GateResult.Status.ACCEPTED : GateResult.Status.FAILED;
        return new GateResult(gate.label(), findings.isEmpty() ? GateResult.Status.PASSED : failed, findings);
    }
}
