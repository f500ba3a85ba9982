// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store that holds only WALs, and the links between it and the processes. */
final class SimBucket {
    /** What happens to the requests of a process. */
    enum Link {
        UP,
        /** They fail at once. */
        REFUSED,
        /** They time out. Writes still arrive when the link is up again. */
        SILENT
    }

    /** @param process null for all processes */
    private record Cut(@Nullable SimProcess process, Link link, long untilMs) {}

    private final SimTime time;
    private final String uri;
    private final List<Cut> cuts = new ArrayList<>();
    private SimStore contents;

    SimBucket(SimTime time, String uri, SimStore contents) {
        this.time = time;
        this.uri = uri;
        this.contents = contents;
    }

    String uri() {
        return uri;
    }

    SimStore contents() {
        return contents;
    }

    /** Requests in flight go to the previous contents, so they do not survive this. */
    void empty() {
        contents = contents.emptyCopy();
    }

    /** The first line of the mark object; empty if there is none. */
    String mark() {
        SimStore.StoredObject mark = contents.get(ObjectKeys.WAL_STORE_MARK);
        return mark == null ? "" : new String(mark.bytes(), StandardCharsets.UTF_8).split("\n", 2)[0];
    }

    void cut(@Nullable SimProcess process, Link link, long ms) {
        cuts.removeIf(cut -> cut.untilMs <= time.nowMs());
        cuts.add(new Cut(process, link, time.nowMs() + ms));
    }

    void restore(SimProcess process) {
        cuts.removeIf(cut -> cut.process == process);
    }

    void restoreAll() {
        cuts.clear();
    }

    /** @param process null to ask whether the store itself is up */
    Link link(@Nullable SimProcess process) {
        for (Cut cut : cuts) {
            if (cut.untilMs > time.nowMs() && (cut.process == null || cut.process == process)) {
                return cut.link;
            }
        }
        return Link.UP;
    }

    @Override
    public String toString() {
        return uri;
    }
}
