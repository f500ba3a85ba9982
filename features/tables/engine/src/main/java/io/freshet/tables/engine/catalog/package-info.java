// SPDX-License-Identifier: Apache-2.0
/** A warehouse in a local folder: the catalog of its tables, and their files. */
@NullMarked
package io.freshet.tables.engine.catalog;

import org.jspecify.annotations.NullMarked;
