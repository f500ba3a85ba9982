// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.storage.inspect.Finding;
import java.util.ArrayList;
import java.util.List;

/** Counts findings, passes them to the listener, and keeps a bounded number of them for the report. Used by one thread. */
final class Findings {
    private static final int MAX_KEPT = 10_000;

    private final RecoveryListener listener;
    private final List<Finding> kept = new ArrayList<>();
    private long count;

    Findings(RecoveryListener listener) {
        this.listener = listener;
    }

    void add(Finding finding) {
        count++;
        if (kept.size() < MAX_KEPT) {
            kept.add(finding);
        }
        listener.finding(finding);
    }

    long count() {
        return count;
    }

    /** The first findings; all of them unless there are very many. */
    List<Finding> kept() {
        return List.copyOf(kept);
    }
}
