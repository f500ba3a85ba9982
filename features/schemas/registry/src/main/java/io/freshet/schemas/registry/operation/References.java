// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Fingerprints;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.SchemaReference;
import io.freshet.schemas.registry.model.SchemaType;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Resolves the direct and indirect references of one schema. As in the clients, the first reference with a name defines it. */
final class References {
    private final State state;
    private final SchemaType type;
    private final Map<String, Version> names = new HashMap<>();
    private final List<Reference> texts = new ArrayList<>();
    private final List<Version> targets = new ArrayList<>();
    private final List<SchemaReference> direct = new ArrayList<>();
    private long length;
    private @Nullable String conflict;

    References(State state, String context, Definition schema) {
        this.state = state;
        this.type = schema.type();
        for (SchemaReference reference : schema.references()) {
            Version target = visit(reference, context, 1);
            targets.add(target);
            direct.add(new SchemaReference(reference.name(), reference.subject(), target.number()));
        }
    }

    /** All of them, each after those that it needs. */
    List<Reference> texts() {
        return texts;
    }

    /** With a number instead of {@code latest}. */
    List<SchemaReference> direct() {
        return direct;
    }

    /** Of the direct references. */
    List<Version> targets() {
        return targets;
    }

    /** Why one name stands for two schemas, so that a part of the second is lost; null if none does. */
    @Nullable
    String conflict() {
        return conflict;
    }

    /** For a digest: each direct reference with a fingerprint of its target, since a deleted subject's versions can be re-created. */
    List<String> describe(Function<Fingerprints, String> fingerprint) {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < direct.size(); i++) {
            SchemaReference reference = direct.get(i);
            String target = fingerprint.apply(
                    state.schemas().meaning(targets.get(i).id()).fingerprints());
            parts.add(String.join(
                    "\t", reference.name(), reference.subject(), Integer.toString(reference.version()), target));
        }
        return parts;
    }

    private Version visit(SchemaReference reference, String context, int depth) {
        Subject subject = reference.target(context);
        Version first = names.get(reference.name());
        if (first != null && first.subject().equals(subject) && first.number() == reference.version()) {
            return first;
        }
        Version target = state.versions()
                .find(subject, reference.version(), reference.version() != Version.LATEST)
                .orElseThrow(() -> ApiError.invalidSchema(
                        "the reference '" + reference.name() + "' needs version " + reference.version()
                                + " of subject '" + subject + "', which does not exist. Register it first"));
        if (first != null) {
            if (conflict == null && !replaces(first, target)) {
                conflict = "its direct and indirect references use the name '" + reference.name() + "' for both "
                        + first + " and " + target + ". Reference the same version everywhere";
            }
            return target;
        }
        names.put(reference.name(), target);
        Definition schema = state.schemas().definition(target.id());
        if (schema.type() != type) {
            throw ApiError.invalidSchema("the reference '" + reference.name() + "' is of type " + schema.type()
                    + ", but the schema is of type " + type);
        }
        length += schema.text().length();
        if (names.size() > Limits.REFERENCES || depth > Limits.REFERENCE_DEPTH || length > Limits.REFERENCED_LENGTH) {
            throw ErrorCode.TOO_LARGE.because("The references of the schema exceed a limit: " + Limits.REFERENCES
                    + " references, " + Limits.REFERENCE_DEPTH + " levels, or " + Limits.REFERENCED_LENGTH
                    + " characters in total");
        }
        for (SchemaReference indirect : schema.references()) {
            visit(indirect, subject.context(), depth + 1);
        }
        texts.add(new Reference(reference.name(), schema.text()));
        return target;
    }

    /** Avro data can be decoded only with the exact schema. In the other formats, a later version also describes it. */
    private boolean replaces(Version first, Version other) {
        return (type != SchemaType.AVRO && first.subject().equals(other.subject()) && first.number() > other.number())
                || identity(first).equals(identity(other));
    }

    private String identity(Version version) {
        return state.schemas().meaning(version.id()).fingerprints().identity();
    }
}
