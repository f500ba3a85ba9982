// SPDX-License-Identifier: Apache-2.0
/** Files of tables in an object store. Calls block the thread that makes them, as Iceberg's do. */
@NullMarked
package io.freshet.tables.engine.store;

import org.jspecify.annotations.NullMarked;
