// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.recovery.OpenStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The damage that a seed draws, independently of its {@link Plan}.
 *
 * @param isCold whether the nodes are down when their store is damaged; otherwise they restart only after the repair
 * @param usesBackup whether the store is repaired from the backup, or the damaged backup is restored
 * @param choice determines the object and the position in it
 */
record Damage(Place place, Kind kind, Effect effect, boolean isCold, boolean usesBackup, long choice) {
    static final Damage NONE = new Damage(Place.NOWHERE, Kind.DATA, Effect.DELETE, false, false, 0);

    private static final List<Map.Entry<Place, Kind>> CYCLE = Stream.of(
                    Collections.nCopies(3, Map.entry(Place.NOWHERE, Kind.DATA)),
                    in(
                            Place.BACKUP,
                            Kind.DATA,
                            Kind.DATA,
                            Kind.CHECKPOINT,
                            Kind.MIRROR,
                            Kind.REGISTRY,
                            Kind.TABLE,
                            Kind.OTHER),
                    in(Place.STORE, Kind.WAL, Kind.WAL),
                    in(Place.STORE, Kind.values()),
                    Collections.nCopies(8, Map.entry(Place.STORE, Kind.DATA)))
            .flatMap(List::stream)
            .toList();

    /** Has no common divisor with the size of the cycle, so that consecutive seeds cover all of it. */
    private static final int STRIDE = 11;

    enum Place {
        NOWHERE,
        STORE,
        BACKUP
    }

    /** A key has the first kind that matches it. */
    enum Kind {
        DATA("data/"),
        CHECKPOINT("checkpoints/"),
        MIRROR("meta/[^/]+/log/"),
        SNAPSHOT("meta/[^/]+/snapshot/"),
        META("meta/"),
        REGISTRY("registry/log/"),
        WAL("wal/"),
        TABLE("tables/"),
        OTHER("");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        static Kind of(String key) {
            return Stream.of(values())
                    .filter(kind -> key.matches(kind.prefix + ".*"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    enum Effect {
        DELETE,
        TRUNCATE,
        FLIP
    }

    private static List<Map.Entry<Place, Kind>> in(Place place, Kind... kinds) {
        return Stream.of(kinds).map(kind -> Map.entry(place, kind)).toList();
    }

    static Damage draw(Plan plan) {
        SplittableRandom random = new SplittableRandom(~plan.seed());
        var drawn = CYCLE.get(Math.floorMod(plan.seed() * STRIDE, CYCLE.size()));
        Kind kind = drawn.getValue();
        if (kind == Kind.WAL && plan.servers().wal().equals("block")) {
            kind = Kind.DATA;
        } else if (kind == Kind.MIRROR && drawn.getKey() == Place.BACKUP && random.nextInt(3) == 0) {
            kind = Kind.SNAPSHOT;
        }
        return new Damage(
                drawn.getKey(),
                kind,
                Effect.values()[random.nextInt(Effect.values().length)],
                random.nextInt(4) > 0,
                random.nextInt(3) < (drawn.getKey() == Place.BACKUP ? 2 : 1),
                random.nextLong());
    }

    /** The objects of this kind. */
    List<StoredObject> candidates(List<OpenStore> stores) {
        List<StoredObject> found = new ArrayList<>();
        for (OpenStore store : stores) {
            store.forEachPage(
                    "",
                    page -> page.stream()
                            .filter(object -> Kind.of(object.key()) == kind)
                            .forEach(object -> found.add(new StoredObject(store, object.key()))));
        }
        return found;
    }

    StoredObject choose(List<StoredObject> candidates) {
        assertThat(candidates).as("objects of the kind " + kind).isNotEmpty();
        return candidates.get(Math.floorMod(choice, candidates.size()));
    }

    /** Returns what it did. An empty object is always deleted. */
    String apply(StoredObject object) {
        OpenStore store = object.store();
        String key = object.key();
        int size = Math.toIntExact(store.stat(key).orElseThrow().sizeBytes());
        if (effect == Effect.DELETE || size == 0) {
            object.delete();
            return "deleted " + key;
        }
        SplittableRandom random = new SplittableRandom(choice);
        // Indexes and footers are a small share of the bytes, so a third of the positions are near the end.
        int position = size - 1 - random.nextInt(random.nextInt(3) == 0 ? Math.min(size, 512) : size);
        ByteBuffer bytes = store.bytes(key, size).read(0, size);
        if (effect == Effect.TRUNCATE) {
            bytes.limit(position);
        } else {
            bytes.put(position, (byte) (bytes.get(position) ^ (1 << random.nextInt(Byte.SIZE))));
        }
        store.await(store.writable().put(key, List.of(bytes)));
        return (effect == Effect.TRUNCATE ? "truncated " : "flipped a bit of ") + key + " at " + position + " of "
                + size + " bytes";
    }

    String text() {
        return switch (place) {
            case NOWHERE -> "No damage";
            case STORE ->
                effect + " " + kind + " in the store of " + (isCold ? "stopped" : "running") + " nodes"
                        + (usesBackup ? ", with a backup" : "");
            case BACKUP -> effect + " " + kind + " in the backup" + (usesBackup ? ", with a restore" : "");
        };
    }

    record StoredObject(OpenStore store, String key) {
        void delete() {
            assertThat(store.await(store.writable().delete(List.of(key))).failed())
                    .isEmpty();
        }
    }
}
