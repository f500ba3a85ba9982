// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import org.jspecify.annotations.Nullable;

/**
 * A decoded value that its column cannot hold exactly. The column gets {@code nearest}, and the column {@code _exact} gets the text
 * under the field's path.
 *
 * @param nearest a decoded value; if it is null, the field needs no column
 */
public record InexactValue(@Nullable Object nearest, String exact) {}
