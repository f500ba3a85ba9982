// SPDX-License-Identifier: Apache-2.0
package io.freshet.registry.operation;

import io.freshet.registry.model.SchemaId;
import io.freshet.registry.model.Version;
import io.freshet.registry.state.State;
import io.freshet.registry.state.Versions;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** Searches the schemas that reference a version, directly or indirectly. */
public final class Referrers {
    private Referrers() {}

    /** Whether the caller may read one of them. It examines at most {@code limit} of their versions. */
    public static boolean isAnyReadable(Attempt attempt, Version target, int limit) {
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
