// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps the target from assigning the IDs of the source. It serves one pass. Not thread-safe. */
final class IdReservation {
    private static final int STEP = 100_000_000;

    /** Leaves half of all IDs, even if two registries follow each other and raise each other's reservation. */
    private static final int MAX_WITH_GAP = 1_000_000_000;

    private final RegistryContents source;
    private final RegistryApi target;
    private final boolean leavesGap;

    /** The version with the highest ID of each context. */
    private final Map<String, SchemaVersion> highest = new HashMap<>();

    private final Map<String, Integer> reserved = new HashMap<>();
    private int highestId;

    /** @param leavesGap whether the source continues to assign IDs */
    IdReservation(RegistryContents source, RegistryApi target, boolean leavesGap) {
        this.source = source;
        this.target = target;
        this.leavesGap = leavesGap;
    }

    /** Call it before the version is copied. Otherwise the target would assign the ID after it, which the source assigns too. */
    void observe(SchemaVersion version) {
        String context = SchemaVersion.contextOf(version.key().subject());
        highest.merge(context, version, (one, other) -> one.id() >= other.id() ? one : other);
        if (leavesGap && withGap(version.id()) > reserved.getOrDefault(context, 0)) {
            reserve(context, version.id());
        }
    }

    /** Reserves up to the highest ID that was observed or that the source reports. */
    void reserveObserved() {
        highest.forEach((context, version) -> {
            int id = Math.max(version.id(), source.highestId(version));
            highestId = Math.max(highestId, id);
            reserve(context, id);
        });
    }

    void reserve(String context, int id) {
        int maxId = leavesGap ? withGap(id) : id;
        String body = JsonNodeFactory.instance.objectNode().put("maxId", maxId).toString();
        List<String> path = context.isEmpty()
                ? List.of("schemas", "max-id")
                : List.of("contexts", context.substring(1, context.length() - 1), "schemas", "max-id");
        target.require(new RegistryApi.Call("PUT", path, Map.of(), body));
        reserved.merge(context, maxId, Math::max);
    }

    /** A round number at least half a step above {@code id}, so that it rarely changes. */
    static int withGap(int id) {
        return Math.max(id, (int) Math.min(MAX_WITH_GAP, ((long) id + STEP / 2) / STEP * STEP + STEP));
    }

    int highestId() {
        return highestId;
    }

    boolean isGapTooSmall() {
        return leavesGap && withGap(highestId) - highestId < STEP / 2;
    }
}
