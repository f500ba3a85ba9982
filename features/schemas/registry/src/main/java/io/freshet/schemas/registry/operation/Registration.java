// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.Contract;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Mode;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.SchemaType;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.Schemas;
import io.freshet.schemas.registry.state.State;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Registers a schema under a subject, unless it is already there. */
public final class Registration {
    private Registration() {}

    /** @param isCompleted whether the version has parts that the request lacked, which the client must learn */
    public record Result(Version version, boolean isCompleted) {}

    public static Result register(Attempt attempt, Subject subject, Submission submission, boolean normalizes) {
        State state = attempt.state();
        Mode mode = state.settings().mode(subject);
        Config config = state.settings().config(subject);
        Definition schema = withText(state, subject, submission.schema());
        boolean isCopy = !schema.text().equals(submission.schema().text());
        Candidate given = Candidate.of(attempt, subject.context(), schema, Candidate.Form.of(normalizes));
        Predicate<Version> isRequested =
                version -> submission.version() == 0 || submission.version() == version.number();
        Optional<Version> known = isCopy
                ? Optional.empty()
                : Lookup.registered(attempt, subject, given, normalizes).filter(isRequested);
        if (known.isPresent()) {
            return new Result(requireId(known.get(), submission), false);
        }
        Candidate candidate = given.completed(state, subject, config);
        boolean isCompleted = isCopy || !candidate.fingerprints().equals(given.fingerprints());
        known = Lookup.registered(attempt, subject, candidate, normalizes).filter(isRequested);
        if (known.isPresent()) {
            return new Result(requireId(known.get(), submission), isCompleted);
        }
        candidate.requireAcceptable(attempt, subject);
        if (state.versions().summary(subject).count() > 0
                || !given.fingerprints().contract().isEmpty()) {
            attempt.require(Action.EVOLVE, subject);
        }
        requireOpen(subject, mode, submission);
        return new Result(add(attempt, subject, candidate, config, submission.version()), isCompleted);
    }

    /** A request with a contract and without a text applies the contract to the latest schema. */
    private static Definition withText(State state, Subject subject, Definition schema) {
        if (!schema.text().isEmpty() || schema.contract().equals(Contract.NONE)) {
            return schema;
        }
        return state.versions()
                .find(subject, Version.LATEST, false)
                .map(latest -> state.schemas().definition(latest.id()).withContract(schema.contract()))
                .orElse(schema);
    }

    private static Version requireId(Version version, Submission submission) {
        if (submission.id() > 0 && submission.id() != version.id().number()) {
            throw ErrorCode.OTHER_ID.because(
                    "The schema is already registered with ID " + version.id() + " instead of " + submission.id());
        }
        return version;
    }

    private static void requireOpen(Subject subject, Mode mode, Submission submission) {
        mode.requireWritable(subject);
        if (mode == Mode.IMPORT) {
            throw ErrorCode.NOT_PERMITTED.because(
                    "Subject '" + subject + "' is in import mode, so a new schema needs an ID."
                            + " Register it in the source registry, or set the mode READWRITE when the import is complete");
        }
        if (submission.id() > 0 || submission.isDeleted()) {
            throw ErrorCode.NOT_PERMITTED.because("Subject '" + subject
                    + "' is not in import mode. Omit the fields 'id' and 'deleted', or set the mode IMPORT");
        }
    }

    private static Version add(
            Attempt attempt, Subject subject, Candidate candidate, Config config, int requestedVersion) {
        State state = attempt.state();
        int number = nextVersion(state, subject);
        if (requestedVersion > 0 && requestedVersion != number) {
            throw ApiError.invalidSchema(
                    "the next version of subject '" + subject + "' is " + number + ", not " + requestedVersion);
        }
        for (Version target : candidate.targets()) {
            if (target.isDeleted()) {
                throw ApiError.invalidSchema("it references " + target + ", which is deleted");
            }
        }
        candidate.definition().requireWithinLimits();
        Compatibility.require(attempt, subject, candidate, config);
        SchemaId id = state.schemas()
                .find(subject.context(), candidate.fingerprints())
                .filter(known -> canShareText(state.schemas().definition(known), candidate.definition()))
                .findFirst()
                .orElseGet(() -> {
                    SchemaId next = state.contexts().nextId(subject.context());
                    state.schemas()
                            .add(
                                    next,
                                    new Schemas.Meaning(candidate.guid(state), candidate.fingerprints()),
                                    candidate.definition());
                    return next;
                });
        Version version =
                new Version(subject, number, id, false, attempt.checks().nowMs());
        state.versions().put(version);
        attempt.audit("registered " + version + " with ID " + id.number());
        return version;
    }

    /** An ID has one text. Protobuf comments are not part of the identity, and must not appear under another subject. */
    private static boolean canShareText(Definition stored, Definition given) {
        return given.type() != SchemaType.PROTOBUF
                || stored.text().equals(given.text())
                || Stream.of(stored.text(), given.text()).noneMatch(text -> text.contains("//") || text.contains("/*"));
    }

    static int nextVersion(State state, Subject subject) {
        int max = state.versions().summary(subject).maxVersion();
        if (max == Integer.MAX_VALUE) {
            throw ErrorCode.NOT_PERMITTED.because(
                    "Subject '" + subject + "' has used the maximum version number. Use another subject");
        }
        return max + 1;
    }
}
