// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/** The value of a Protobuf map. Its keys are data, even if they look like the key of a {@link NumberedField}. */
public final class MapEntries extends HashMap<@Nullable Object, @Nullable Object> {
    private static final long serialVersionUID = 1;
}
