// SPDX-License-Identifier: Apache-2.0
/** {@code freshet rehearse}: what may happen to a table, tried on a copy of it. */
@NullMarked
package io.freshet.tables.cli.rehearse;

import org.jspecify.annotations.NullMarked;
