// SPDX-License-Identifier: Apache-2.0
/** Writes to linked topics: forwarded to the source while it orders them, and held while a topic changes sides. */
@NullMarked
package io.freshet.link.forward;

import org.jspecify.annotations.NullMarked;
