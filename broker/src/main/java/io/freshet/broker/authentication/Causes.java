// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.util.LinkedHashSet;
import java.util.Set;

/** The messages of an error and its causes, without exception types or duplicates. */
final class Causes {
    private Causes() {}

    static String of(Throwable error) {
        Set<String> messages = new LinkedHashSet<>();
        for (Throwable next = error; next != null; next = next.getCause()) {
            String message = next.getMessage();
            boolean repeatsCause =
                    next.getCause() != null && String.valueOf(next.getCause()).equals(message);
            if (message != null && !repeatsCause) {
                messages.add(message);
            }
        }
        return messages.isEmpty() ? error.toString() : String.join(": ", messages);
    }
}
