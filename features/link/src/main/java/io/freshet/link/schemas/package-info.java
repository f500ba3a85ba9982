// SPDX-License-Identifier: Apache-2.0
/** Follows the schema registry of a link's source. */
@NullMarked
package io.freshet.link.schemas;

import org.jspecify.annotations.NullMarked;
