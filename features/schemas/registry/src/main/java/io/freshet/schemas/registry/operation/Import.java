// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.Schemas;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adds a version with the text, ID, number and GUID that another registry gave it. It may be invalid or incompatible. */
public final class Import {
    private static final String ID_IS_TAKEN =
            ". An ID is never reassigned, so keep the topics that use it on the source registry, or import into a new cluster";

    private Import() {}

    public static Version add(Attempt attempt, Subject subject, Submission submission) {
        attempt.caller().requireOperator();
        if (submission.id() == 0) {
            throw ErrorCode.INVALID_REQUEST.because("An import needs a positive number in the field 'id'");
        }
        State state = attempt.state();
        Candidate candidate = Candidate.of(attempt, subject.context(), submission.schema(), Candidate.Form.AS_GIVEN);
        SchemaId id = new SchemaId(subject.context(), submission.id());
        int number = submission.version() > 0 ? submission.version() : numberFor(state, subject, id);
        Optional<Version> existing = state.versions().find(subject, number, true);
        if (existing.isPresent() && !existing.get().id().equals(id)) {
            throw ErrorCode.NOT_PERMITTED.because("Cannot import ID " + id + " as " + existing.get() + ", which has ID "
                    + existing.get().id() + ". If no record needs that version, delete it permanently and retry");
        }
        addSchema(state, id, candidate, submission.guid());
        long createdMs = Objects.requireNonNullElseGet(submission.createdMs(), attempt.checks()::nowMs);
        Version version = existing.orElse(new Version(subject, number, id, false, createdMs))
                .withDeleted(submission.isDeleted());
        if (!existing.equals(Optional.of(version))) {
            state.settings().mode(subject).requireWritable(subject);
        }
        state.versions().put(version);
        attempt.audit(
                "imported " + version + " with ID " + id.number() + (version.isDeleted() ? " as soft-deleted" : ""));
        return version;
    }

    /** A retried request finds the version that it created. */
    private static int numberFor(State state, Subject subject, SchemaId id) {
        return state.versions()
                .newestFirst(subject)
                .filter(version -> version.id().equals(id))
                .map(Version::number)
                .findFirst()
                .orElseGet(() -> Registration.nextVersion(state, subject));
    }

    private static void addSchema(State state, SchemaId id, Candidate candidate, @Nullable String guid) {
        Optional<Schemas.Meaning> earlier = state.schemas().findMeaning(id);
        Optional<Versions.Use> use = state.versions().uses(id).findFirst();
        if (earlier.isPresent() && !earlier.get().fingerprints().meansTheSameAs(candidate.fingerprints())) {
            String other = use.map(it ->
                            "belongs to the schema of version " + it.version() + " of subject '" + it.subject() + "'")
                    .orElse("belonged to a schema that was deleted permanently");
            throw ErrorCode.NOT_PERMITTED.because("Overwrite new schema with id " + id + " is not permitted: the ID "
                    + other + ", which differs" + ID_IS_TAKEN);
        }
        if (earlier.isPresent() && guid != null && !guid.equals(earlier.get().guid())) {
            throw ErrorCode.NOT_PERMITTED.because("Cannot import ID " + id + " with GUID " + guid + ": it has GUID "
                    + earlier.get().guid() + ID_IS_TAKEN);
        }
        if (use.isPresent()) {
            return;
        }
        String chosen = guid != null ? guid : earlier.map(Schemas.Meaning::guid).orElseGet(() -> candidate.guid(state));
        if (!state.schemas().isGuidAvailable(chosen, candidate.fingerprints())) {
            throw ErrorCode.NOT_PERMITTED.because("Cannot import ID " + id + ": its GUID " + chosen
                    + " belongs to a different schema. Omit the GUID if no record header contains it");
        }
        state.schemas().add(id, new Schemas.Meaning(chosen, candidate.fingerprints()), candidate.definition());
    }
}
