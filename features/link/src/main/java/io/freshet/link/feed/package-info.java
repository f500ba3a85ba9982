// SPDX-License-Identifier: Apache-2.0
/** The way back: after a switch, writes this cluster's records to the source at the same offsets. */
@NullMarked
package io.freshet.link.feed;

import org.jspecify.annotations.NullMarked;
