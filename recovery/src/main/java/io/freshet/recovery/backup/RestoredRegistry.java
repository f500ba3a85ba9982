// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.RegistryView;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.record.RegistryRecord;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.ParallelReads;
import io.freshet.recovery.backup.BackupReport.Damage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Completes the schema registry of a restored cluster. Clients and records outside the cluster may have IDs that were assigned after the point,
 * so the registry skips those. The keys are those of the registry's layout 1.
 */
final class RestoredRegistry {
    private static final int SKIPPED_IDS = 1_000_000;
    private static final String MAX_ID = "max-id\t";
    private static final String DEFAULT_MAX_ID = MAX_ID + ".\t";

    private RestoredRegistry() {}

    /** Returns the intact objects of the log. The brokers' audit replaces the others. */
    static List<Item> select(MirroredState state, OpenStore backup, ParallelReads reads, Consumer<Damage> onDamage) {
        List<Item> intact = new ArrayList<>();
        reads.forEach(
                LongStream.rangeClosed(1, state.registryRevision()).boxed().toList(),
                revision -> Map.entry(RegistryObjects.key(revision), read(backup, revision)),
                read -> read.getValue()
                        .ifPresentOrElse(
                                commit -> intact.add(Item.of(read.getKey())),
                                () -> onDamage.accept(new Damage(
                                        read.getKey(),
                                        false,
                                        "the metadata has all schemas, and the brokers write it again"))));
        return intact;
    }

    /** Appends the commit that skips the IDs to the log, and returns the records to apply after the point. */
    static List<ApiMessageAndVersion> complete(MirroredState state, OpenStore backup, OpenStore target) {
        try (RegistryView view = state.registry()) {
            long revision = view.revision() + 1;
            String key = RegistryObjects.key(revision);
            RegistryCommit proposed = new RegistryCommit(revision, view.checksum(), skipIds(view, backup));
            target.await(target.writable().putIfAbsent(key, List.of(RegistryObjects.encode(proposed))));
            RegistryCommit agreed =
                    read(target, revision).orElseThrow(() -> RegistryObjects.corrupt(revision, "cannot be read"));
            // Otherwise the registry applies the object when it is enabled.
            return FreshetVersion.of(state.image()) >= FreshetVersion.REGISTRY
                    ? List.of(new RegistryRecord(agreed).versioned())
                    : List.of();
        }
    }

    /** New IDs follow the maximum of all contexts that are not exhausted. Later points can have imported IDs of any size. */
    private static List<Change> skipIds(RegistryView view, OpenStore backup) {
        Map<String, Integer> maxIds = new TreeMap<>(Map.of(DEFAULT_MAX_ID, 0));
        view.scan(MAX_ID, "", Integer.MAX_VALUE)
                .forEach(entry -> maxIds.put(entry.key(), Integer.parseInt(entry.value())));
        backup.forEachPage(
                RegistryObjects.PREFIX,
                RegistryObjects.key(view.revision()),
                page -> page.stream()
                        .flatMap(object -> read(backup, RegistryObjects.revision(object.key())).stream())
                        .flatMap(commit -> commit.changes().stream())
                        .filter(change -> change.key().startsWith(MAX_ID))
                        .forEach(change -> maxIds.merge(
                                change.key(), Integer.parseInt(Objects.requireNonNull(change.value())), Math::max)));
        List<Change> changes = new ArrayList<>(List.of(new Change("layout\t", "1")));
        maxIds.forEach((key, id) ->
                changes.add(new Change(key, Long.toString(Math.min(Integer.MAX_VALUE, (long) id + SKIPPED_IDS)))));
        return changes;
    }

    private static Optional<RegistryCommit> read(OpenStore store, long revision) {
        return Intact.object(
                store,
                RegistryObjects.key(revision),
                bytes -> RegistryObjects.decode(
                        revision, bytes.limit(RegistryObjects.checkedSize(revision, bytes.limit()))));
    }
}
