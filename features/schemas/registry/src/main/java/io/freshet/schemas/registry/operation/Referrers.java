// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Versions;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Searches the schemas that reference a version, directly or indirectly. */
public final class Referrers {
    private Referrers() {}

    /**
     * A version of a subject that the caller may not read, if the caller may read a schema that references it. That schema is useless without it.
     *
     * @param limit how many versions of referrers to examine
     */
    public static Optional<Version> readableVersion(
            Attempt attempt, Subject subject, int number, boolean includesDeleted, int limit) {
        if (number == Version.LATEST || attempt.mayRead(subject)) {
            return Optional.empty();
        }
        return attempt.state()
                .versions()
                .find(subject, number, includesDeleted)
                .filter(version -> attempt.checks().timed(() -> isAnyReadable(attempt, version, limit)));
    }

    private static boolean isAnyReadable(Attempt attempt, Version target, int limit) {
        State state = attempt.state();
        Set<SchemaId> seen = new HashSet<>();
        Queue<Versions.Use> targets =
                new ArrayDeque<>(List.of(new Versions.Use(target.subject(), target.number(), target.isDeleted())));
        int examined = 0;
        while (!targets.isEmpty()) {
            Versions.Use next = targets.remove();
            Iterator<SchemaId> referrers = state.schemas()
                    .referrers(next.subject(), next.version())
                    .filter(seen::add)
                    .iterator();
            while (referrers.hasNext()) {
                Iterator<Versions.Use> uses =
                        state.versions().uses(referrers.next()).iterator();
                while (uses.hasNext()) {
                    Versions.Use use = uses.next();
                    if (attempt.mayRead(use.subject())) {
                        return true;
                    }
                    if (++examined >= limit) {
                        return false;
                    }
                    targets.add(use);
                }
            }
        }
        return false;
    }
}
