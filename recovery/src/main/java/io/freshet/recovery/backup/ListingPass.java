// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.ScanPage;
import io.freshet.objectstore.ObjectStore.ScanPosition;
import io.freshet.recovery.OpenStore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A listing that can be spread over many rounds, and that finds the expected objects that a store lacks. Used by one thread. */
final class ListingPass {
    static final int PAGES_PER_ROUND = 10;

    private final OpenStore store;
    private final String prefix;
    private final KeySet unseen;
    private @Nullable ScanPosition position = ScanPosition.after("");

    ListingPass(OpenStore store, String prefix, KeySet expected) {
        this.store = store;
        this.prefix = prefix;
        this.unseen = expected.copy();
    }

    /** Returns whether the listing has ended. If the visitor fails, the next call begins with the same page. */
    boolean advance(int maxPages, Consumer<ObjectStat> visitor) {
        for (int i = 0; i < maxPages && position != null; i++) {
            ScanPage page = store.await(store.writable().scan(prefix, position));
            for (ObjectStat object : page.objects()) {
                visitor.accept(object);
                unseen.set(object.key(), false);
            }
            position = page.next();
        }
        return position == null;
    }

    /** The expected objects that have not been listed. */
    KeySet unseen() {
        return unseen;
    }
}
