// SPDX-License-Identifier: Apache-2.0
/** Other projects' query engines as judges of tables. */
@NullMarked
package io.freshet.tests.engines;

import org.jspecify.annotations.NullMarked;
