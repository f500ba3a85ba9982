// SPDX-License-Identifier: Apache-2.0
/** What keeps a table quick to read and small: fewer and larger files, a shorter history, nothing left over. */
@NullMarked
package io.freshet.tables.engine.maintenance;

import org.jspecify.annotations.NullMarked;
