// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.CatalogStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The quorum's entries, with its rules, in memory. */
public final class MemoryCatalogStore implements CatalogStore {
    private final Map<String, String> entries = new TreeMap<>();
    private boolean isNextResponseLost;
    private boolean isNextChangeThrottled;
    private @Nullable Runnable beforeRepeat;
    private @Nullable Runnable beforeChange;

    public synchronized void beforeNextChange(Runnable meanwhile) {
        beforeChange = meanwhile;
    }

    public synchronized void throttleNextChange() {
        isNextChangeThrottled = true;
    }

    /** The next change is applied, but its response is lost. */
    public synchronized void loseNextResponse() {
        isNextResponseLost = true;
    }

    /** The next change is made, {@code meanwhile} happens, and then the change arrives once more, as after an election. */
    public synchronized void repeatNextChange(Runnable meanwhile) {
        beforeRepeat = meanwhile;
    }

    @Override
    public synchronized Map<String, String> entries(String prefix) {
        Map<String, String> found = new TreeMap<>(entries);
        found.keySet().removeIf(name -> !name.startsWith(prefix));
        return found;
    }

    @Override
    public synchronized boolean swap(List<Change> changes) {
        Runnable first = beforeChange;
        if (first != null) {
            beforeChange = null;
            first.run();
        }
        if (isNextChangeThrottled) {
            isNextChangeThrottled = false;
            throw new FreshetException(ErrorKind.THROTTLED, "the quorum is busy");
        }
        boolean isDone = changes.stream().allMatch(change -> Objects.equals(entries.get(change.name()), change.next()));
        if (!isDone
                && !changes.stream()
                        .allMatch(change -> Objects.equals(entries.get(change.name()), change.expected()))) {
            return false;
        }
        changes.forEach(change -> {
            if (change.next() == null) {
                entries.remove(change.name());
            } else {
                entries.put(change.name(), change.next());
            }
        });
        if (isNextResponseLost) {
            isNextResponseLost = false;
            throw new FreshetException(ErrorKind.INDETERMINATE, "the answer was lost");
        }
        Runnable meanwhile = beforeRepeat;
        if (meanwhile != null) {
            beforeRepeat = null;
            meanwhile.run();
            return swap(changes);
        }
        return true;
    }
}
