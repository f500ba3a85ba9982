// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.inspect.Finding;
import java.util.ArrayList;
import java.util.List;

/** Counts findings, passes them to the listener, and keeps a bounded number of them for the report. Used by one thread. */
final class Findings {
    private static final int MAX_KEPT = 10_000;

    private final RecoveryListener listener;
    private final List<Finding> kept = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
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

    /** Adds a finding for a key that has no object ID. */
    void add(Finding.Kind kind, String key, String message) {
        add(Finding.ofObject(kind, key, -1, -1, message));
    }

    /** Adds the finding for an object that failed to load, or rethrows {@code failure} if the object is not corrupt. */
    void addCorrupt(String key, FreshetException failure) {
        if (failure.kind() != ErrorKind.CORRUPT) {
            throw failure;
        }
        add(Finding.Kind.DAMAGED, key, String.valueOf(failure.getMessage()));
    }

    /** Reports a problem that has lost no records. */
    void warn(String warning) {
        if (warnings.size() < MAX_KEPT) {
            warnings.add(warning);
        }
        listener.progress("WARNING: " + warning);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    long count() {
        return count;
    }

    /** The first findings; all of them unless there are very many. */
    List<Finding> kept() {
        return List.copyOf(kept);
    }
}
