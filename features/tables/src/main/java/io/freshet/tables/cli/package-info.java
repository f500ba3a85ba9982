// SPDX-License-Identifier: Apache-2.0
/** {@code freshet table}: topics as Iceberg tables. Commands run on one thread, and a second one waits for a shutdown signal. */
@NullMarked
package io.freshet.tables.cli;

import org.jspecify.annotations.NullMarked;
