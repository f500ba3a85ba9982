// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import io.freshet.schemas.copy.RegistryApi.Call;
import io.freshet.schemas.copy.RegistryApi.Reply;
import io.freshet.schemas.copy.SchemaVersion.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Copies single versions after their references, and verifies them. It serves one pass. Not thread-safe. */
final class VersionCopy {
    private static final int MAX_DEPTH = 200;

    private final RegistryContents source;
    private final RegistryContents target;
    private final IdReservation ids;
    private final Findings problems;
    private final Map<Key, Outcome> outcomes = new HashMap<>();
    private int copied;

    enum Outcome {
        VERIFIED,
        /** The target lacks it. */
        MISSING,
        /** The target has something else in its place. */
        CONFLICT
    }

    VersionCopy(RegistryContents source, RegistryContents target, IdReservation ids, Findings problems) {
        this.source = source;
        this.target = target;
        this.ids = ids;
        this.problems = problems;
    }

    int copied() {
        return copied;
    }

    /** Every outcome but VERIFIED is reported as a problem. */
    Outcome copy(Key key, boolean isDeleted) {
        return copy(key, () -> isDeleted, 0);
    }

    private Outcome copy(Key key, Supplier<Boolean> isDeleted, int depth) {
        // The provisional outcome ends a cycle of references.
        Outcome known = outcomes.putIfAbsent(key, Outcome.MISSING);
        if (known != null) {
            return known;
        }
        Optional<SchemaVersion> original = source.version(key);
        Outcome outcome = original.isPresent()
                ? copy(original.get(), isDeleted, depth)
                : fail(Outcome.MISSING, key + " is listed or referenced in the source, which does not return it");
        outcomes.put(key, outcome);
        return outcome;
    }

    private Outcome copy(SchemaVersion original, Supplier<Boolean> isDeleted, int depth) {
        Key key = original.key();
        ids.observe(original);
        Optional<SchemaVersion> present = target.version(key);
        if (present.isPresent()) {
            return verify(original, present.get());
        }
        for (Key reference : original.references()) {
            Supplier<Boolean> isReferenceDeleted =
                    () -> !source.versions(reference.subject(), false).contains(reference.version());
            if (depth == MAX_DEPTH || copy(reference, isReferenceDeleted, depth + 1) != Outcome.VERIFIED) {
                return fail(
                        Outcome.MISSING,
                        key + " was not copied, because it refers to version " + reference.version() + " of subject "
                                + reference.subject() + ", which could not be copied before it");
            }
        }
        Call call = new Call(
                "POST",
                List.of("subjects", key.subject(), "versions"),
                Map.of("import", "true"),
                original.toImport(isDeleted.get()));
        Reply reply = target.api().send(call);
        if (Set.of(409, 413, 422).contains(reply.status())) {
            return fail(Outcome.MISSING, key + " (ID " + original.id() + ") was not copied: " + reply.message());
        }
        target.api().body(call, reply);
        copied++;
        return target.version(key)
                .map(copy -> verify(original, copy))
                .orElseGet(() -> fail(Outcome.MISSING, key + " was deleted in Freshet while it was copied; retry"));
    }

    private Outcome verify(SchemaVersion original, SchemaVersion copy) {
        Key key = original.key();
        String advice =
                ". Its later versions were skipped. If no record needs Freshet's version, delete it permanently and retry";
        if (original.id() != copy.id()) {
            return fail(
                    Outcome.CONFLICT,
                    key + " has the ID " + original.id() + " in the source, but " + copy.id() + " in Freshet" + advice);
        }
        List<String> differences = original.differences(copy);
        if (!differences.isEmpty()) {
            return fail(
                    Outcome.CONFLICT,
                    key + " (ID " + original.id() + ") differs from the source's in: " + String.join(", ", differences)
                            + advice);
        }
        if (!target.text(original.id(), key.subject())
                .equals(Optional.of(original.fields().path("schema").asText()))) {
            return fail(
                    Outcome.CONFLICT,
                    key + " has the ID " + original.id() + ", for which Freshet returns another schema" + advice);
        }
        return Outcome.VERIFIED;
    }

    private Outcome fail(Outcome outcome, String problem) {
        problems.add(problem);
        return outcome;
    }
}
