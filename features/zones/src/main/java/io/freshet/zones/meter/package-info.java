// SPDX-License-Identifier: Apache-2.0
/** Counts the record bytes that cross zones. */
@NullMarked
package io.freshet.zones.meter;

import org.jspecify.annotations.NullMarked;
