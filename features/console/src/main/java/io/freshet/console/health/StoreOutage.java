// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Combines the symptoms of a failing object store into one problem, for people. Alerts and scripts still see each symptom. */
public final class StoreOutage {
    private static final Set<String> CAUSES_OF_NODE = Set.of("store", "store_unchecked", "uploads");

    private StoreOutage() {}

    /** @param all the worst first, after {@link StoreAdvice#reconcile} */
    public static List<Problem> summarize(List<Problem> all) {
        List<Problem> failures = all.stream().filter(StoreOutage::isFailure).toList();
        List<Problem> effects = all.stream()
                .filter(problem -> isBacklog(problem) || problem.check().equals("mirror"))
                .sorted(Comparator.comparing(problem -> !isBacklog(problem)))
                .toList();
        if (failures.isEmpty() || failures.size() + effects.size() == 1) {
            return all;
        }
        List<Problem> summary = new ArrayList<>(all);
        summary.removeAll(failures);
        summary.removeAll(effects);
        summary.add(0, combine(failures, effects));
        return List.copyOf(summary);
    }

    private static Problem combine(List<Problem> failures, List<Problem> effects) {
        Problem gravest = failures.stream()
                .min(Comparator.comparing((Problem problem) -> !StoreAdvice.forbidsStops(problem))
                        .thenComparing(problem -> !problem.check().equals(StoreAdvice.CHECK)))
                .orElseThrow();
        List<String> sentences = new ArrayList<>();
        brokers(failures).ifPresent(ids -> sentences.add("The object store fails for brokers " + ids));
        sentences.add(gravest.what());
        effects.forEach(effect -> sentences.add(effect.what()));
        String advice = effects.stream().anyMatch(StoreOutage::isBacklog)
                ? StoreAdvice.keepingDisks(gravest.advice())
                : gravest.advice();
        return Problem.bad(StoreAdvice.CHECK, "", String.join(". ", sentences), advice);
    }

    /** Empty for a single broker, which its own problem names. */
    private static Optional<String> brokers(List<Problem> failures) {
        List<Integer> ids =
                failures.stream().map(Problem::brokerId).distinct().sorted().toList();
        return ids.size() < 2
                ? Optional.empty()
                : Optional.of(ids.stream().map(String::valueOf).collect(Collectors.joining(", ")));
    }

    private static boolean isFailure(Problem problem) {
        return problem.check().equals(StoreAdvice.CHECK)
                || (problem.check().equals(Problem.NODE) && CAUSES_OF_NODE.contains(problem.cause()));
    }

    /** Lost copies have a cause, and need other advice. */
    private static boolean isBacklog(Problem problem) {
        return problem.check().equals("staged") && problem.cause().isEmpty();
    }
}
