// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Distinct messages, of which only the first are kept. Not thread-safe. */
final class Findings {
    private static final int MAX_KEPT = 100;
    private static final int MAX_LENGTH = 1_000;

    private final Set<String> kept = new LinkedHashSet<>();
    private int omitted;

    void add(String message) {
        if (kept.size() < MAX_KEPT) {
            String line = message.replaceAll("\\p{Cntrl}+", " ").strip();
            kept.add(
                    line.length() > MAX_LENGTH
                            ? line.substring(0, MAX_LENGTH) + "..."
                            : line.endsWith(".") ? line : line + ".");
        } else {
            omitted++;
        }
    }

    List<String> list() {
        return omitted == 0
                ? List.copyOf(kept)
                : Stream.concat(kept.stream(), Stream.of(omitted + " more are not shown."))
                        .toList();
    }
}
