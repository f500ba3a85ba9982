// SPDX-License-Identifier: Apache-2.0
/** Exactly-once writes to a table: each snapshot records its offsets, and a commit is rejected unless it follows the previous one. */
@NullMarked
package io.freshet.tables.engine.commit;

import org.jspecify.annotations.NullMarked;
