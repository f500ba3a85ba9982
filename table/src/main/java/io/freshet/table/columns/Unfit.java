// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.columns;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;

/** Makes the errors of records that do not fit into a table. INVALID is what tells them from all others. */
public final class Unfit {
    private Unfit() {}

    /** @param reason is a sentence without its full stop */
    public static FreshetException because(String reason) {
        return new FreshetException(ErrorKind.INVALID, reason);
    }

    static FreshetException field(String path, String reason) {
        return because((path.isEmpty() ? "The top-level value" : "The field " + path) + " " + reason);
    }

    /** The name of {@code field} within {@code parent}. */
    static String path(String parent, String field) {
        return parent.isEmpty() ? field : parent + "." + field;
    }
}
