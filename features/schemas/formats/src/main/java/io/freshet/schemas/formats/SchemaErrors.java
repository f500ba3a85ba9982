// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;

/** Creates the errors for schemas and data that cannot be read. Retrying does not help with them. */
public final class SchemaErrors {
    private SchemaErrors() {}

    /** @param reason a sentence without its period */
    public static FreshetException because(String reason) {
        return new FreshetException(ErrorKind.INVALID, reason);
    }
}
