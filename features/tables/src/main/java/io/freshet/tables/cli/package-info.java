// SPDX-License-Identifier: Apache-2.0
/** {@code freshet table}: topics as Iceberg tables. One thread, and one that waits for the process to be told to stop. */
@NullMarked
package io.freshet.tables.cli;

import org.jspecify.annotations.NullMarked;
