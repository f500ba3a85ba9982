// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.StagedObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.server.immutable.ImmutableMap;
import org.jspecify.annotations.Nullable;

/**
 * Short texts by name that the quorum keeps for the catalog of tables, and separately for cluster links. Every node has
 * all of them in memory. Immutable.
 */
public final class CatalogEntries {
    public static final CatalogEntries NONE = new CatalogEntries(ImmutableMap.empty());

    private final ImmutableMap<String, String> byName;

    private CatalogEntries(ImmutableMap<String, String> byName) {
        this.byName = byName;
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** All entries whose names begin with {@code prefix}, in order. */
    public Map<String, String> startingWith(String prefix) {
        Map<String, String> found = new TreeMap<>();
        byName.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                found.put(name, value);
            }
        });
        return found;
    }

    public Optional<StagedObject> stagedObject(long objectId) {
        String name = StagedObject.name(objectId);
        return get(name).map(value -> StagedObject.decode(name, value));
    }

    /** Whether the object store may lack a committed object because it is on the disks of nodes. */
    public boolean isStaged(long objectId) {
        return stagedObject(objectId)
                .filter(entry -> entry.state() == StagedObject.State.WRITTEN)
                .isPresent();
    }

    /** Whether {@link #isStaged} holds for any object. */
    public boolean isAnyStaged() {
        return stagedObjects().stream().anyMatch(entry -> entry.state() == StagedObject.State.WRITTEN);
    }

    /** In the order of their IDs. */
    public List<StagedObject> stagedObjects() {
        List<StagedObject> found = new ArrayList<>();
        byName.forEach((name, value) -> {
            if (name.startsWith(StagedObject.PREFIX)) {
                found.add(StagedObject.decode(name, value));
            }
        });
        found.sort(Comparator.comparingLong(StagedObject::objectId));
        return found;
    }

    public int size() {
        return byName.size();
    }

    /** These entries after a change; a null value removes. */
    public CatalogEntries with(String name, @Nullable String value) {
        return new CatalogEntries(value == null ? byName.removed(name) : byName.updated(name, value));
    }
}
