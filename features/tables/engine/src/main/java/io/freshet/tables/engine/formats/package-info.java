// SPDX-License-Identifier: Apache-2.0
/** Decoders for the formats of keys and values. */
@NullMarked
package io.freshet.tables.engine.formats;

import org.jspecify.annotations.NullMarked;
