// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.api.RegistryCaller.Action;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Config;
import io.freshet.schemas.registry.model.Contract;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Fingerprints;
import io.freshet.schemas.registry.model.Guids;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.SchemaType;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A schema of a request, in the form in which it would be stored.
 *
 * @param references direct and indirect ones
 * @param targets of the direct references
 * @param conflict see {@link References#conflict}
 */
record Candidate(
        Definition definition,
        ParsedSchema parsed,
        Fingerprints fingerprints,
        List<Reference> references,
        List<Version> targets,
        @Nullable String conflict) {

    /** Which text is stored. */
    enum Form {
        AS_GIVEN,
        CANONICAL,
        NORMALIZED;

        static Form of(boolean normalizes) {
            return normalizes ? NORMALIZED : CANONICAL;
        }
    }

    private record Analysis(ParsedSchema parsed, String text, String identity, String normalized) {}

    /** The caller must be allowed to read every target of a reference, or a schema that already references it. */
    static Candidate of(Attempt attempt, String context, Definition given, Form form) {
        if (given.text().isBlank()) {
            throw ApiError.invalidSchema("the field 'schema' is empty");
        }
        given.requireWithinLimits();
        given.references().forEach(reference -> requireUsable(attempt, reference.target(context), reference.version()));
        References references = new References(attempt.state(), context, given);
        List<String> exact = references.describe(Fingerprints::text);
        String key = digest(given.type(), given.text(), exact);
        Checks checks = attempt.checks();
        Analysis analysis = checks.once(
                List.of("analysis", key, form),
                () -> checks.timed(() -> analyze(checks.parsers().parse(key, given, references.texts()), given, form)));
        Definition stored = new Definition(given.type(), analysis.text(), references.direct(), given.contract());
        Fingerprints fingerprints = new Fingerprints(
                digest(given.type(), analysis.text(), exact),
                digest(given.type(), analysis.identity(), references.describe(Fingerprints::identity)),
                digest(
                        given.type(),
                        analysis.normalized(),
                        references.describe(Fingerprints::normalized).stream()
                                .sorted()
                                .toList()),
                Fingerprints.digest(given.contract()));
        return new Candidate(
                stored,
                analysis.parsed(),
                fingerprints,
                references.texts(),
                references.targets(),
                references.conflict());
    }

    /** Clients would follow an alias, which can change, and so give the referring schema another meaning. */
    private static void requireUsable(Attempt attempt, Subject target, int version) {
        if (Referrers.readableVersion(attempt, target, version, true, Integer.MAX_VALUE)
                .isEmpty()) {
            attempt.require(Action.READ, target);
        }
        if (!attempt.state().settings().resolve(target).equals(target)) {
            throw ApiError.invalidSchema("it references the alias '" + target + "'. Reference the subject itself");
        }
    }

    private static Analysis analyze(ParsedSchema schema, Definition given, Form form) {
        ParsedSchema normalized = schema.normalized();
        ParsedSchema chosen = form == Form.NORMALIZED ? normalized : schema;
        return new Analysis(
                chosen,
                form == Form.AS_GIVEN ? given.text() : chosen.text(),
                chosen.identity(),
                normalized.lookupKey());
    }

    private static String digest(SchemaType type, String text, List<String> references) {
        return Fingerprints.digest(
                Stream.concat(Stream.of(type.name(), text), references.stream()).toList());
    }

    /** The rules for a new version. It may be invalid if the latest version is, so that an imported subject can evolve. */
    void requireAcceptable(Attempt attempt, Subject subject) {
        if (conflict != null) {
            throw ApiError.invalidSchema(conflict);
        }
        if (parsed instanceof InvalidSchema invalid
                && attempt.state()
                        .versions()
                        .find(subject, Version.LATEST, false)
                        .filter(latest -> isAsInvalid(attempt, latest.id()))
                        .isEmpty()) {
            throw ApiError.invalidSchema(invalid.reason());
        }
    }

    private boolean isAsInvalid(Attempt attempt, SchemaId id) {
        Checks checks = attempt.checks();
        return checks.once(List.of("invalid", id, fingerprints.text()), () -> {
            ParsedSchema stored =
                    StoredSchemas.parse(attempt, id, attempt.state().schemas().definition(id));
            return stored instanceof InvalidSchema
                    && checks.timed(() -> InvalidSchema.comparable(stored).isEmpty()
                            || InvalidSchema.comparable(parsed).isPresent());
        });
    }

    Candidate withContract(Contract contract) {
        return new Candidate(
                definition.withContract(contract),
                parsed,
                fingerprints.withContract(contract),
                references,
                targets,
                conflict);
    }

    /** With the contract that a new version gets: absent parts come from the latest version, and the configuration adds to it. */
    Candidate completed(State state, Subject subject, Config config) {
        Contract previous = state.versions()
                .find(subject, Version.LATEST, false)
                .map(latest -> state.schemas().definition(latest.id()).contract())
                .orElse(Contract.NONE);
        return withContract(config.complete(definition.contract().inheriting(previous)));
    }

    /** A GUID that has no other meaning. */
    String guid(State state) {
        return Stream.of(Guids.of(definition), Guids.alternative(fingerprints))
                .filter(guid -> state.schemas().isGuidAvailable(guid, fingerprints))
                .findFirst()
                .orElseThrow(
                        () -> ErrorCode.NOT_PERMITTED.because(
                                "An import has assigned the GUID of this schema to another one. Change its text or its metadata"));
    }
}
