// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.OtherStores;
import io.freshet.recovery.ParallelReads;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The objects that describe a backup: its owner and its points. Used by one thread. */
final class BackupPoints {
    static final String ROOT = "backup/";
    static final String OWNER_KEY = OtherStores.BACKUP_OWNER_KEY;
    static final String PREFIX = "backup/points/";
    static final String COPY_PREFIX = "backup/points.copy/";
    static final String LIST_PREFIX = "backup/lists/";
    static final String TABLE_FILES_PREFIX = "backup/tables/";
    static final int VERSION = 1;

    /** Covers the points and their copies. */
    static final String COMMON_PREFIX = "backup/points";

    private static final Pattern KEY = Pattern.compile(COMMON_PREFIX + "(?:\\.copy)?/([0-9a-f]{16})");

    private BackupPoints() {}

    /** @param storeId the ID in the source's {@code meta/owner}, which differs between clusters that reuse a cluster ID */
    record Owner(int version, String clusterId, String storeId) {}

    /**
     * A point as it is stored. The points of release 0.4.0 have no owner and no lists.
     *
     * @param lists the keys of the {@linkplain ObjectLists lists of its objects}, by name
     * @param dropped empty; release 0.4.0 requires it, and {@code returned}
     */
    record Stored(
            BackupPoint point,
            @Nullable Owner owner,
            @Nullable Map<String, String> lists,
            List<String> dropped,
            List<String> returned) {
        Stored {
            dropped = List.of();
            returned = List.of();
        }

        Stored(BackupPoint point, Owner owner, Map<String, String> lists) {
            this(point, owner, lists, List.of(), List.of());
        }
    }

    static String key(long number) {
        return PREFIX + HexFormat.of().toHexDigits(number);
    }

    static String copyKey(long number) {
        return COPY_PREFIX + HexFormat.of().toHexDigits(number);
    }

    /** The points of which either copy exists. */
    static NavigableSet<Long> numbers(OpenStore backup) {
        NavigableSet<Long> numbers = new TreeSet<>();
        backup.forEachPage(
                COMMON_PREFIX,
                page -> page.stream()
                        .map(object -> KEY.matcher(object.key()))
                        .filter(Matcher::matches)
                        .forEach(key -> numbers.add(HexFormat.fromHexDigitsToLong(key.group(1)))));
        return numbers;
    }

    /** Empty if neither copy is intact. */
    static Optional<Stored> read(OpenStore backup, long number) {
        return Documents.readIntact(backup, key(number), Stored.class)
                .or(() -> Documents.readIntact(backup, copyKey(number), Stored.class));
    }

    static Owner requireOwner(OpenStore backup) {
        return owner(backup)
                .orElseThrow(() ->
                        new FreshetException(ErrorKind.INVALID, backup.describe() + " contains no backup; check --to"));
    }

    /** Uses the newest point if the owner object is missing or damaged. */
    static Optional<Owner> owner(OpenStore backup) {
        Optional<Owner> owner = Documents.readIntact(backup, OWNER_KEY, Owner.class)
                .or(() -> numbers(backup).descendingSet().stream()
                        .flatMap(number -> read(backup, number).stream())
                        .findFirst()
                        .map(Stored::owner))
                .or(() -> Documents.read(backup, OWNER_KEY, Owner.class));
        if (owner.isPresent() && owner.get().version() != VERSION) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The backup in " + backup.describe() + " has format version "
                            + owner.get().version() + ", but this release supports version " + VERSION
                            + "; upgrade Freshet");
        }
        return owner;
    }

    /** Visits the points that are readable, oldest first. */
    static void forEach(OpenStore backup, ParallelReads reads, Consumer<Stored> visitor) {
        reads.forEach(
                List.copyOf(numbers(backup)), number -> read(backup, number), stored -> stored.ifPresent(visitor));
    }

    /** A key of the store, other than those that {@code freshet storage check} may leave. */
    static Optional<String> anyKey(OpenStore store) {
        return store.firstPage("").stream()
                .map(ObjectStat::key)
                .filter(key -> !key.startsWith("probe/"))
                .findFirst();
    }
}
