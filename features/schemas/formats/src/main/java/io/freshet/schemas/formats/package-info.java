// SPDX-License-Identifier: Apache-2.0
/** Schemas as a registry stores them, and what all schema formats share. */
@NullMarked
package io.freshet.schemas.formats;

import org.jspecify.annotations.NullMarked;
