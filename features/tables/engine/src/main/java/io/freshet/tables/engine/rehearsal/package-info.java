// SPDX-License-Identifier: Apache-2.0
/** Changes a table as another engine would, for {@code freshet rehearse}. */
@NullMarked
package io.freshet.tables.engine.rehearsal;

import org.jspecify.annotations.NullMarked;
