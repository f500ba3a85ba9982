// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Level;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks a schema against the versions of a subject, and against the tables that use the subject. */
public final class Compatibility {
    private static final int MAX_PROBLEMS = 20;
    private static final int MAX_PROBLEM_LENGTH = 2_000;

    private Compatibility() {}

    /**
     * Why the schema is incompatible; empty if it is compatible.
     *
     * @param version the only one to compare, or null for those that a registration would compare
     */
    public static List<String> check(
            Attempt attempt, Subject subject, Definition schema, boolean normalizes, @Nullable Version version) {
        Config config = attempt.state().settings().config(subject);
        Candidate candidate = Candidate.of(attempt, subject.context(), schema, Candidate.Form.of(normalizes))
                .completed(attempt.state(), subject, config);
        if (Lookup.registered(attempt, subject, candidate, normalizes).isEmpty()) {
            candidate.requireAcceptable(attempt, subject);
        }
        List<String> problems = version == null
                ? problems(attempt, subject, candidate, config)
                : problems(attempt, version, candidate, config.level());
        return problems.isEmpty()
                ? attempt.checks().rejection(attempt.state(), subject, candidate).stream()
                        .toList()
                : problems;
    }

    static void require(Attempt attempt, Subject subject, Candidate candidate, Config config) {
        List<String> problems = problems(attempt, subject, candidate, config);
        if (!problems.isEmpty()) {
            throw ErrorCode.INCOMPATIBLE.because(
                    "Schema being registered is incompatible with an earlier schema for subject \"" + subject
                            + "\" (compatibility level " + config.level() + "): " + String.join("; ", problems));
        }
        Optional<String> rejection = attempt.checks().rejection(attempt.state(), subject, candidate);
        if (rejection.isPresent()) {
            throw ErrorCode.INCOMPATIBLE.because("Schema being registered is incompatible with a table for subject \""
                    + subject + "\": " + rejection.get());
        }
    }

    /** Those with the newest version that has any. */
    private static List<String> problems(Attempt attempt, Subject subject, Candidate candidate, Config config) {
        Level level = config.level();
        if (level == Level.NONE) {
            return List.of();
        }
        State state = attempt.state();
        String group = config.compatibilityGroup();
        String member = candidate.definition().contract().property(group);
        List<Version> earlier = state.versions()
                .newestFirst(subject)
                .filter(version -> !version.isDeleted())
                .filter(version -> group.isEmpty() || Objects.equals(member, property(attempt, version.id(), group)))
                .limit(level.isTransitive() ? Limits.VERSIONS_COMPARED + 1 : 1)
                .toList();
        if (earlier.size() > Limits.VERSIONS_COMPARED) {
            throw ErrorCode.TOO_LARGE.because("Subject '" + subject + "' has more than " + Limits.VERSIONS_COMPARED
                    + " versions to compare. Delete old versions, or use a compatibility level that is not transitive");
        }
        return earlier.stream()
                .map(version -> problems(attempt, version, candidate, level))
                .filter(problems -> !problems.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static @Nullable String property(Attempt attempt, SchemaId id, String name) {
        Checks checks = attempt.checks();
        return checks.once(
                        List.of("property", id, name),
                        () -> checks.timed(() -> Optional.ofNullable(attempt.state()
                                .schemas()
                                .definition(id)
                                .contract()
                                .property(name))))
                .orElse(null);
    }

    private static List<String> problems(Attempt attempt, Version version, Candidate candidate, Level level) {
        if (level == Level.NONE) {
            return List.of();
        }
        String earlier =
                attempt.state().schemas().meaning(version.id()).fingerprints().text();
        return attempt.checks()
                .once(
                        List.of(
                                "comparison",
                                version.number(),
                                earlier,
                                candidate.fingerprints().text(),
                                level),
                        () -> compare(attempt, version, candidate, level));
    }

    private static List<String> compare(Attempt attempt, Version version, Candidate candidate, Level level) {
        Definition stored = attempt.state().schemas().definition(version.id());
        String name = "version " + version.number();
        if (stored.type() != candidate.definition().type()) {
            return List.of("The new schema is of type " + candidate.definition().type() + ", but " + name
                    + " is of type " + stored.type());
        }
        ParsedSchema parsed = StoredSchemas.parse(attempt, version.id(), stored);
        ParsedSchema earlier =
                attempt.checks().timed(() -> InvalidSchema.comparable(parsed)).orElse(null);
        ParsedSchema later = attempt.checks()
                .timed(() -> InvalidSchema.comparable(candidate.parsed()))
                .orElse(null);
        if (earlier == null || later == null) {
            InvalidSchema invalid = (InvalidSchema) (earlier == null ? parsed : candidate.parsed());
            return List.of("The new schema cannot be compared with " + name
                    + ". To register it unchecked, set the subject's compatibility level to NONE. "
                    + (earlier == null ? "That version" : "The new schema") + " cannot be parsed: "
                    + ApiError.shorten(invalid.reason(), MAX_PROBLEM_LENGTH));
        }
        List<String> problems = new ArrayList<>();
        if (level.isBackward()) {
            attempt.checks()
                    .timed(() -> later.problemsReading(earlier))
                    .forEach(problem -> problems.add("The new schema cannot read data of " + name + ": " + problem));
        }
        if (level.isForward()) {
            attempt.checks()
                    .timed(() -> earlier.problemsReading(later))
                    .forEach(problem ->
                            problems.add("A reader with " + name + " cannot read data of the new schema: " + problem));
        }
        return problems.stream()
                .limit(MAX_PROBLEMS)
                .map(problem -> ApiError.shorten(problem, MAX_PROBLEM_LENGTH))
                .toList();
    }
}
