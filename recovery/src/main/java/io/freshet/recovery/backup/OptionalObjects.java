// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.RegistryObjects;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.OpenStore;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The objects of a state that a cluster can do without, so that a source may lack them. */
final class OptionalObjects {
    private OptionalObjects() {}

    /**
     * The log of the schema registry, whose content is also in the metadata, and the checkpoints in {@code store} or among {@code known}
     * that the streams would open with.
     */
    static List<ObjectCopier.Item> of(MirroredState state, OpenStore store, List<String> known) {
        Set<String> checkpoints = new TreeSet<>(known);
        store.forEachPage(ObjectKeys.CHECKPOINT_PREFIX, page -> page.forEach(object -> checkpoints.add(object.key())));
        checkpoints.removeIf(key -> ObjectKeys.checkpoint(key)
                .filter(checkpoint -> state.endOffset(checkpoint.streamId()) == checkpoint.endOffset())
                .isEmpty());
        return Stream.concat(
                        checkpoints.stream(),
                        LongStream.rangeClosed(1, state.registryRevision()).mapToObj(RegistryObjects::key))
                .map(ObjectCopier.Item::of)
                .toList();
    }
}
