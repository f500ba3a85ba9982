// SPDX-License-Identifier: Apache-2.0
/** Measures the traffic between this broker and clients of other zones. */
@NullMarked
package io.freshet.zones.traffic;

import org.jspecify.annotations.NullMarked;
