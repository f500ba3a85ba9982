// SPDX-License-Identifier: Apache-2.0

/** The key index of an upsert table, and the position deletes that are made from it. */
@NullMarked
package io.freshet.tables.engine.index;

import org.jspecify.annotations.NullMarked;
