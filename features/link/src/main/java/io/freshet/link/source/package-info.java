// SPDX-License-Identifier: Apache-2.0
/** Connections to the source cluster of a link. */
@NullMarked
package io.freshet.link.source;

import org.jspecify.annotations.NullMarked;
