// SPDX-License-Identifier: Apache-2.0
/** Serves the built-in schema registry on a broker. */
@NullMarked
package io.freshet.schemas;

import org.jspecify.annotations.NullMarked;
