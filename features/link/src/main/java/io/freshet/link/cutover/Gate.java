// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A condition for a {@link GatedStep}. */
public enum Gate {
    SOURCE(false),
    TOPICS(true),
    TRANSACTIONS(false),
    GROUPS(true),
    DIRECT_WRITERS(false),
    FENCE(true),
    ACCESS(true),
    CONTENT(false),
    SCHEMAS(true),
    WAY_BACK(true),
    HISTORY(true);

    private final boolean acceptable;

    Gate(boolean acceptable) {
        this.acceptable = acceptable;
    }

    /** Whether a user may accept a failure, because its findings state the consequences. */
    boolean isAcceptable() {
        return acceptable;
    }

    /** The name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** INVALID if there is no such gate. */
    public static Gate parse(String text) {
        String label =
                text.replaceAll("[\"']", "").strip().toLowerCase(Locale.ROOT).replaceAll("[ _]+", "-");
        return Arrays.stream(values())
                .filter(gate -> gate.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID,
                        "There is no gate " + text + "; use one of "
                                + Arrays.stream(values()).map(Gate::label).collect(Collectors.joining(", "))));
    }
}
