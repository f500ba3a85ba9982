// SPDX-License-Identifier: Apache-2.0
/** The configuration of tables, and the interfaces between a broker and the table engine, which is loaded on demand. */
@NullMarked
package io.freshet.tables.api;

import org.jspecify.annotations.NullMarked;
