// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Fingerprints;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.SchemaType;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the version of a subject that has a given schema. */
public final class Lookup {
    private Lookup() {}

    /** Prefers the same identity to the same normalized form, and the same contract to one that the registry completed. */
    public static Version find(
            Attempt attempt, Subject subject, Definition schema, boolean normalizes, boolean includesDeleted) {
        State state = attempt.state();
        state.versions().requireSubject(subject, includesDeleted);
        Config config = state.settings().config(subject);
        Candidate candidate = Candidate.of(attempt, subject.context(), schema, Candidate.Form.of(normalizes));
        Fingerprints wanted = candidate.fingerprints();
        Set<String> completed = new HashSet<>(List.of(
                Fingerprints.digest(config.complete(schema.contract())),
                candidate.completed(state, subject, config).fingerprints().contract()));
        List<Match> matches = matches(state, subject, wanted, includesDeleted);
        return first(matches, match -> match.hasContract(wanted))
                .or(() -> first(
                        matches,
                        match -> completed.contains(match.fingerprints().contract())))
                .or(() -> first(matches, match -> wanted.contract().isEmpty()))
                .orElseThrow(() -> {
                    candidate.requireAcceptable(attempt, subject);
                    return ErrorCode.NO_SCHEMA.because("Schema not found");
                });
    }

    /** The live version that a registration of the candidate returns instead of creating one. */
    static Optional<Version> registered(Attempt attempt, Subject subject, Candidate candidate, boolean normalizes) {
        Fingerprints wanted = candidate.fingerprints();
        return first(
                matches(attempt.state(), subject, wanted, false),
                match -> match.hasContract(wanted)
                        && (match.fingerprints().meansTheSameAs(wanted)
                                || (normalizes && normalizesTo(attempt, match, candidate))));
    }

    /** A match may number its Protobuf messages differently, so records of the candidate must not carry its ID. */
    private static boolean normalizesTo(Attempt attempt, Match match, Candidate normalized) {
        if (normalized.definition().type() != SchemaType.PROTOBUF) {
            return true;
        }
        SchemaId id = match.version().id();
        Checks checks = attempt.checks();
        return checks.once(List.of("normalizes", id, normalized.fingerprints().text()), () -> {
            ParsedSchema stored =
                    StoredSchemas.parse(attempt, id, attempt.state().schemas().definition(id));
            return checks.timed(() ->
                    stored.normalized().identity().equals(normalized.parsed().identity()));
        });
    }

    private record Match(Version version, Fingerprints fingerprints) {
        boolean hasContract(Fingerprints wanted) {
            return fingerprints.contract().equals(wanted.contract());
        }
    }

    /** Best first: the same text, the same identity, live, newest. An import can give equivalent texts different IDs. */
    private static List<Match> matches(State state, Subject subject, Fingerprints wanted, boolean includesDeleted) {
        return state.versions()
                .resembling(subject, wanted)
                .filter(version -> includesDeleted || !version.isDeleted())
                .map(version ->
                        new Match(version, state.schemas().meaning(version.id()).fingerprints()))
                .sorted(Comparator.comparing(
                                (Match match) -> !match.fingerprints().text().equals(wanted.text()))
                        .thenComparing(match -> !match.fingerprints().identity().equals(wanted.identity()))
                        .thenComparing(match -> match.version().isDeleted()))
                .toList();
    }

    private static Optional<Version> first(List<Match> matches, Predicate<Match> condition) {
        return matches.stream().filter(condition).map(Match::version).findFirst();
    }
}
