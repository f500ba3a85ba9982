// SPDX-License-Identifier: Apache-2.0
/** A warehouse in a local directory: the catalog and the files of its tables. */
@NullMarked
package io.freshet.tables.engine.catalog;

import org.jspecify.annotations.NullMarked;
