// SPDX-License-Identifier: Apache-2.0
/** Copies the batches of linked partitions from the source, unchanged and at the same offsets. */
@NullMarked
package io.freshet.link.copy;

import org.jspecify.annotations.NullMarked;
