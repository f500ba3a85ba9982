// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.registry.format.Steps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tries to prove that a reader's schema accepts every value that a writer's schema accepts. What it cannot prove is a problem, so it may
 * reject a harmless change but does not accept a harmful one.
 *
 * <p>A goal that recurs while it is being proved is assumed to hold. That is an induction on the size of the value: without entering a
 * property or an item, each step either descends in the reader, which has no such cycles, or adds a node to what is {@link WriterConstraints}.
 */
final class Inclusion {
    private static final int MAX_DEPTH = 250;

    final Steps steps;
    final Cases cases;
    final Patterns patterns;
    final Equivalence equivalence;

    private final boolean isProvingExclusion;
    private @Nullable Inclusion exclusions;

    private final Map<Goal, List<String>> results = new HashMap<>();
    private final Set<Goal> inProgress = new HashSet<>();
    private final Set<Goal> assumed = new HashSet<>();

    /** In order, so that the proofs that relied on a wrong assumption can be discarded. */
    private final List<Goal> proved = new ArrayList<>();

    private record Goal(Node reader, Set<Node> written) {}

    private Inclusion(
            Steps steps, Cases cases, Patterns patterns, Equivalence equivalence, boolean isProvingExclusion) {
        this.steps = steps;
        this.cases = cases;
        this.patterns = patterns;
        this.equivalence = equivalence;
        this.isProvingExclusion = isProvingExclusion;
    }

    static List<String> problems(Node reader, Node writer) {
        Steps steps = new Steps();
        Inclusion inclusion =
                new Inclusion(steps, new Cases(steps), new Patterns(steps), new Equivalence(steps), false);
        try {
            return inclusion.check(reader, inclusion.written(List.of(writer)));
        } catch (StackOverflowError e) {
            // The limit on depth fits the default stack size, but a thread may have less.
            throw tooDeep();
        }
    }

    private static RuntimeException tooDeep() {
        return SchemaErrors.because("The schemas are too complex to compare: a change is nested too deeply. "
                + "Simplify the schema, or set the subject's compatibility level to NONE");
    }

    WriterConstraints written(Collection<Node> nodes) {
        return new WriterConstraints(nodes, steps);
    }

    boolean holds(Node reader, WriterConstraints written) {
        return check(reader, written).isEmpty();
    }

    boolean isImpossible(WriterConstraints written) {
        return holds(Node.NOTHING, written);
    }

    /** Whether no written value is valid against {@code schema}. */
    boolean excludes(WriterConstraints written, Node schema) {
        return !written.nodes.contains(schema) && isImpossible(written.and(schema));
    }

    boolean isUnchanged(Node reader, WriterConstraints written) {
        return written.nodes.stream().anyMatch(node -> equivalence.holds(reader, node));
    }

    List<String> check(Node reader, WriterConstraints written) {
        steps.take(1 + written.nodes.size());
        if (written.kinds.isEmpty() || reader.acceptsAnything()) {
            return List.of();
        }
        Goal goal = new Goal(reader, written.nodes);
        List<String> known = results.get(goal);
        if (known != null) {
            return known;
        }
        if (!reader.kinds.isEmpty() && isUnchanged(reader, written)) {
            return List.of();
        }
        if (!inProgress.add(goal)) {
            assumed.add(goal);
            return List.of();
        }
        if (inProgress.size() > MAX_DEPTH) {
            throw tooDeep();
        }
        steps.take(10L + reader.required.size() + written.nodes.size());
        int start = proved.size();
        List<String> problems = prove(reader, written);
        inProgress.remove(goal);
        if (assumed.remove(goal) && !problems.isEmpty()) {
            List<Goal> doubtful = proved.subList(start, proved.size());
            doubtful.forEach(results::remove);
            doubtful.clear();
        }
        if (problems.isEmpty()) {
            proved.add(goal);
        }
        results.put(goal, problems);
        return problems;
    }

    /** Splits the writer into cases only if it must, because their number can be exponential. */
    private List<String> prove(Node reader, WriterConstraints written) {
        List<String> problems = checkKeywords(reader, written);
        if (problems.isEmpty()) {
            return problems;
        }
        Collection<Node> alternatives = cases.alternatives(written);
        if (!alternatives.isEmpty()) {
            return checkCases(reader, written, alternatives);
        }
        List<Node> kinds = cases.byKind(written);
        return !kinds.isEmpty() && checkCases(reader, written, kinds).isEmpty() ? List.of() : problems;
    }

    private List<String> checkCases(Node reader, WriterConstraints written, Collection<Node> alternatives) {
        for (Node alternative : alternatives) {
            List<String> problems = check(reader, written.and(alternative));
            if (!problems.isEmpty()) {
                return problems;
            }
        }
        return List.of();
    }

    private List<String> checkKeywords(Node reader, WriterConstraints written) {
        Problems problems = new Problems(reader);
        if (reader.kinds.isEmpty()) {
            if (!isContradictory(written)) {
                problems.add("TYPE_NARROWED", "the reader accepts no value here, but the writer may write one");
            }
            return problems.list();
        }
        new ValueRules(this, reader, written, problems).check();
        if (!Collections.disjoint(reader.kinds, written.kinds)) {
            if (reader.kinds.contains(Kind.OBJECT) && written.kinds.contains(Kind.OBJECT)) {
                new ObjectRules(this, reader, written, problems).check();
            }
            if (reader.kinds.contains(Kind.ARRAY) && written.kinds.contains(Kind.ARRAY)) {
                new ArrayRules(this, reader, written, problems).check();
            }
            new CombinatorRules(this, reader, written, problems).check();
        }
        return problems.list();
    }

    /** Whether a required property can have no value, or the value would match a schema that it must not match. */
    private boolean isContradictory(WriterConstraints written) {
        if (written.kinds.equals(Set.of(Kind.OBJECT))) {
            for (String name : written.required) {
                if (isImpossible(ObjectRules.property(this, written, name))) {
                    return true;
                }
            }
        }
        List<Node> excluded = new ArrayList<>(written.all("not"));
        for (Node node : written.nodes) {
            Collection<Node> branches = node.all("oneOf");
            steps.take(branches.size() / 8);
            branches.stream().filter(written.nodes::contains).findFirst().ifPresent(chosen -> {
                List<Node> others = new ArrayList<>(branches);
                others.remove(chosen);
                excluded.addAll(others);
            });
        }
        if (excluded.stream().anyMatch(schema -> isUnchanged(schema, written))) {
            return true;
        }
        // An excluded schema can lead back here with the same value, so its proof must not assume the goals in
        // progress.
        if (isProvingExclusion) {
            return false;
        }
        if (exclusions == null) {
            exclusions = new Inclusion(steps, cases, patterns, equivalence, true);
        }
        for (Node schema : excluded) {
            if (exclusions.holds(schema, written)) {
                return true;
            }
        }
        return false;
    }
}
