// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.metadata.RegistryObjects;
import io.freshet.tests.sim.SimStore;
import io.freshet.tests.sim.SimStore.StoredObject;
import io.freshet.tests.sim.quorum.QuorumLedger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What clients have learned about schema IDs, and must find again. */
final class RegistryLedger {
    private final QuorumLedger ledger;
    private final SimStore bucket;
    private final Map<Long, String> meanings = new HashMap<>();
    private final Set<Long> assigned = new HashSet<>();
    private final TreeSet<Long> returned = new TreeSet<>();
    private final Set<Long> deletionRequested = new HashSet<>();
    private final Set<Long> deleted = new HashSet<>();

    RegistryLedger(QuorumLedger ledger, SimStore bucket) {
        this.ledger = ledger;
        this.bucket = bucket;
    }

    long assignedCount() {
        return assigned.size();
    }

    /** 0 if there is none. */
    long newestId() {
        return returned.isEmpty() ? 0 : returned.last();
    }

    void assigned(long id, String schema) {
        returned(id, schema);
        ledger.check(assigned.add(id), () -> "Schema ID " + id + " was assigned twice");
    }

    void returned(long id, String schema) {
        String known = meanings.putIfAbsent(id, schema);
        ledger.check(
                known == null || known.equals(schema), () -> "Schema ID " + id + " means " + known + " and " + schema);
        returned.add(id);
    }

    void deletionRequested(long id) {
        deletionRequested.add(id);
    }

    void deleted(long id) {
        deleted.add(id);
    }

    void visible(long revision) {
        ledger.check(
                revision == 0 || bucket.get(RegistryObjects.key(revision)) != null,
                () -> "Revision " + revision + " is visible but not in the bucket");
    }

    /** Returns the check of a state that must contain everything that was acknowledged up to now. */
    Consumer<Function<String, @Nullable String>> promises(String place) {
        Set<Long> present = new TreeSet<>(returned);
        Set<Long> absent = new HashSet<>(deleted);
        return state -> present.forEach(id -> {
            String schema = state.apply(RegistryClient.idKey(id));
            if (schema == null) {
                ledger.check(deletionRequested.contains(id), () -> "Schema ID " + id + " is not readable " + place);
            } else {
                returned(id, schema);
                ledger.check(!absent.contains(id), () -> "Deleted schema ID " + id + " is readable " + place);
            }
        });
    }

    /** What a rebuild would find. */
    void auditBucket() {
        Map<String, @Nullable String> state = new HashMap<>();
        long revision = 0;
        for (Map.Entry<String, StoredObject> object : bucket.objects().entrySet()) {
            ByteBuffer bytes = ByteBuffer.wrap(object.getValue().bytes());
            for (Change change : RegistryObjects.decode(++revision, bytes).changes()) {
                state.put(change.key(), change.value());
            }
        }
        promises("in the bucket").accept(state::get);
    }
}
