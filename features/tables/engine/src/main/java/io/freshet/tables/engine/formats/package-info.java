// SPDX-License-Identifier: Apache-2.0
/** What the bytes of keys and values say, by their format. */
@NullMarked
package io.freshet.tables.engine.formats;

import org.jspecify.annotations.NullMarked;
