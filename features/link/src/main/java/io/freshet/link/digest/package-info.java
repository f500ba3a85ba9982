// SPDX-License-Identifier: Apache-2.0
/** Compares the records that both clusters hold. */
@NullMarked
package io.freshet.link.digest;

import org.jspecify.annotations.NullMarked;
