// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.metadata.ObjectState;
import io.freshet.metadata.mirror.MirroredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The live data objects of an advancing mirror. It reads all of them only from a state that was just loaded. Used by one thread. */
final class LiveObjects {
    private @Nullable MirroredState watched;
    private KeySet live = new KeySet();
    private KeySet changed = new KeySet();

    /** Also compares the sizes of the stored copies with those of a new state. */
    KeySet of(MirroredState state, StoredObjects stored) {
        if (state != watched) {
            live = new KeySet();
            SourceAudit.forEachLivePage(
                    state,
                    page -> page.forEach(object -> {
                        live.set(object.objectId(), true);
                        stored.expect(object);
                    }));
            state.watchObjects(id -> changed.set(id, true));
            watched = state;
        }
        changed.ids(0)
                .forEach(id ->
                        live.set(id, state.manifests().objectStates(List.of(id)).get(0) == ObjectState.LIVE));
        changed = new KeySet();
        return live.copy();
    }
}
