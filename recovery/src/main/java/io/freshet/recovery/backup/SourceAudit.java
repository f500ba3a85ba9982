// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.OpenStore;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the data objects in a cluster's store with its mirror. The mirror alone shows neither that objects were deleted behind the
 * cluster's back, nor whether it is silent because the cluster is idle or because it is stalled.
 */
final class SourceAudit {
    /** A working mirror has the commit of an upload long before this. */
    static final long COMMIT_DELAY_MS = 60_000;

    private static final int PAGE = 1000;

    private final OpenStore source;
    private @Nullable ListingPass listing;
    private KeySet lost = new KeySet();
    private int maxPages = Integer.MAX_VALUE;
    private long startedAtMs;

    SourceAudit(OpenStore source) {
        this.source = source;
    }

    /**
     * Continues the listing of the data objects, or starts one if that is due. Only the first listing takes a single call.
     *
     * @return whether it listed anything
     * @throws FreshetException INVALID if the cluster has uploaded objects since the mirror ended
     */
    boolean run(MirroredState state, KeySet live, String lastSegment, long nowMs, long periodMs) {
        // A busy cluster deletes some objects during every listing, so they are checked against later states.
        lost = lost.intersection(live);
        lost.copy().keys().takeWhile(key -> source.stat(key).isPresent()).forEach(key -> lost.set(key, false));
        ListingPass pass = listing;
        if (pass == null) {
            if (lost.size() > 0 || Math.abs(nowMs - startedAtMs) < periodMs) {
                return false;
            }
            pass = new ListingPass(source, ObjectKeys.DATA_PREFIX, live);
            listing = pass;
            startedAtMs = nowMs;
        }
        long mirroredAtMs =
                source.stat(lastSegment).map(ObjectStat::modifiedAtMs).orElse(Long.MAX_VALUE);
        if (pass.advance(maxPages, object -> requireMirrored(object, state, mirroredAtMs, nowMs))) {
            lost = pass.unseen().intersection(live);
            listing = null;
            maxPages = ListingPass.PAGES_PER_ROUND;
        }
        return true;
    }

    /** The live objects that the store lacks, which the cluster may have deleted since the last state. */
    KeySet lost() {
        return lost;
    }

    private void requireMirrored(ObjectStat object, MirroredState state, long mirroredAtMs, long nowMs) {
        if (object.modifiedAtMs() <= mirroredAtMs || object.modifiedAtMs() >= nowMs - COMMIT_DELAY_MS) {
            return;
        }
        long id = ObjectKeys.objectId(object.key());
        if (id >= 0 && !state.manifests().isObjectKnown(id)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The metadata mirror in " + source.describe() + " was last written at "
                            + Instant.ofEpochMilli(mirroredAtMs) + ", but " + object.key() + " was uploaded at "
                            + Instant.ofEpochMilli(object.modifiedAtMs())
                            + ". The mirror is off or stalled; check metadata.mirror and the quorum leader's log");
        }
    }

    static void forEachLivePage(MirroredState state, Consumer<List<LiveObject>> visitor) {
        List<LiveObject> page = state.manifests().objects(0, PAGE);
        while (!page.isEmpty()) {
            visitor.accept(page);
            page = state.manifests().objects(page.get(page.size() - 1).objectId(), PAGE);
        }
    }
}
