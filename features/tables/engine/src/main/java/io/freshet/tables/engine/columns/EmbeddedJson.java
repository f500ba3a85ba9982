// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import org.jspecify.annotations.Nullable;

/** A decoded value whose type has no columns, such as a recursive one. A variant column gets its structure, and other columns its text. */
public interface EmbeddedJson {
    String text();

    /** Parses the text again with each call. */
    @Nullable
    Object parse();
}
