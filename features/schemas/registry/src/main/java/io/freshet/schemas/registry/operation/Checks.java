// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.SchemaUsers;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.state.State;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The slow work of one request: its time limit, and its results so far. A change is decided again by the writer and after each conflict,
 * which then costs only reads. One thread at a time uses it.
 */
public final class Checks {
    private final Parsers parsers;
    private final SchemaUsers users;
    private final Clock clock;
    private final Map<List<Object>, Object> results = new HashMap<>();
    private long spentNanos;

    public Checks(Parsers parsers, SchemaUsers users, Clock clock) {
        this.parsers = parsers;
        this.users = users;
        this.clock = clock;
    }

    Parsers parsers() {
        return parsers;
    }

    long nowMs() {
        return clock.wallMs();
    }

    /** Runs a slow step. Steps do not nest. Each step is bounded, so the time is checked between them. */
    <T> T timed(Supplier<T> step) {
        if (spentNanos > Limits.CHECK_TIME.toNanos()) {
            throw ErrorCode.TIMED_OUT.because("Checking the schema took more than " + Limits.CHECK_TIME.toSeconds()
                    + " s. Retry. If this persists on a broker that is not busy, simplify the schema,"
                    + " delete old versions, or use a compatibility level that is not transitive");
        }
        long startNanos = clock.nanoTime();
        try {
            return step.get();
        } catch (FreshetException e) {
            throw e.kind() == ErrorKind.INVALID ? ApiError.invalidSchema(String.valueOf(e.getMessage())) : e;
        } catch (StackOverflowError e) {
            throw ApiError.invalidSchema("it is nested too deeply");
        } finally {
            spentNanos += clock.nanoTime() - startNanos;
        }
    }

    /** @param key begins with a word that determines the type of the result */
    @SuppressWarnings("unchecked")
    <T> T once(List<Object> key, Supplier<T> work) {
        T result = (T) results.get(key);
        if (result == null) {
            result = work.get();
            results.put(key, result);
        }
        return result;
    }

    /** Why a table of the subject or of one of its aliases cannot take the schema. */
    Optional<String> rejection(State state, Subject subject, Candidate candidate) {
        Definition schema = candidate.definition();
        Map<String, String> references = new LinkedHashMap<>();
        candidate.references().forEach(reference -> references.put(reference.name(), reference.text()));
        return query(
                state,
                subject,
                name -> once(
                        List.of("rejection", name, candidate.fingerprints().text()),
                        () -> timed(() -> users.rejection(name, schema.type().name(), schema.text(), references))));
    }

    /** Which topic or table needs the subject or one of its aliases. */
    Optional<String> need(State state, Subject subject) {
        return query(state, subject, name -> once(List.of("need", name), () -> timed(() -> users.need(name))));
    }

    private static Optional<String> query(State state, Subject subject, Function<String, Optional<String>> request) {
        return Stream.concat(Stream.of(subject), state.settings().aliasesOf(subject))
                .map(name -> request.apply(name.toString()))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
