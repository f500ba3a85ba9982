// SPDX-License-Identifier: Apache-2.0
/** How a table is written exactly once: each snapshot says how far it is, and a commit is refused unless it follows the one before. */
@NullMarked
package io.freshet.tables.engine.commit;

import org.jspecify.annotations.NullMarked;
