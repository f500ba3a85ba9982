// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.mirror.MirrorChecksums;
import io.freshet.metadata.mirror.MirrorCopy;
import io.freshet.metadata.mirror.MirrorKeys;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.ObjectCopier;
import io.freshet.recovery.ObjectCopier.Item;
import io.freshet.recovery.OpenStore;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the source's mirror with the backup's copy. If the source loses its last segment, the next quorum leader writes a longer one
 * under the same key. Used for one pass.
 */
final class MirrorHistory {
    private final OpenStore source;
    private final OpenStore target;
    private final StoredObjects stored;
    private final BackupContents held;
    private final MirrorCopy mirror;

    /** The last segment of the newest point; empty if it is unknown. */
    private final String lastSegment;

    /** The segments from that one on of which the source has another intact version. */
    private final List<String> rewritten;

    MirrorHistory(OpenStore source, OpenStore target, StoredObjects stored, BackupContents held, MirrorCopy mirror) {
        this.source = source;
        this.target = target;
        this.stored = stored;
        this.held = held;
        this.mirror = mirror;
        String prefix = MirrorKeys.logPrefix(held.clusterId());
        String last = held.newestObjects()
                .map(objects -> objects.names().lower(prefix + "~"))
                .orElse("");
        this.lastSegment = last;
        this.rewritten = mirror.keys().stream()
                .filter(key -> key.startsWith(prefix) && key.compareTo(last) >= 0 && stored.has(key))
                .filter(key -> source.stat(key)
                        .filter(found -> found.sizeBytes() != stored.sizeBytes(key))
                        .isPresent())
                .filter(key -> CheckedRead.verify(source, Item.of(key)).isPresent())
                .toList();
    }

    /** Whether the source's mirror continues the history of the newest point. */
    boolean continues(BackupPoint newest) {
        if (rewritten.contains(lastSegment)
                && MirrorChecksums.isExtension(lastSegment, readLast(target), readLast(source))) {
            return true;
        }
        try {
            return mirror.continues(newest.endOffset());
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT) {
                throw e;
            }
            // The state was readable, so a snapshot has replaced this segment. The cluster never deletes one with a
            // damaged header.
            return true;
        }
    }

    private byte[] readLast(OpenStore store) {
        return store.await(new ObjectMirrorStore(store.writable()).read(lastSegment));
    }

    /** Copies the mirror, and returns the keys that both stores lack. A point cannot end inside a segment, so it may discard the newest. */
    List<String> copy(ObjectCopier copier) {
        if (rewritten.contains(lastSegment)) {
            held.discard(held.newest().orElseThrow().endOffset());
        }
        List<String> missing = new ArrayList<>(
                copier.copyContents(rewritten.stream().map(Item::of).toList(), stored::add));
        missing.addAll(stored.copy(copier, mirror.keys()));
        return missing;
    }
}
