// SPDX-License-Identifier: Apache-2.0
/** OpenLineage events about the tables that a broker publishes. Start with {@link io.freshet.table.lineage.Lineage}. */
@NullMarked
package io.freshet.table.lineage;

import org.jspecify.annotations.NullMarked;
