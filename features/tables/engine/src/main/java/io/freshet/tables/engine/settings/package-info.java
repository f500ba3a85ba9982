// SPDX-License-Identifier: Apache-2.0
/** What users say about a table, under the names {@code table.*}, as values that were checked. */
@NullMarked
package io.freshet.tables.engine.settings;

import org.jspecify.annotations.NullMarked;
