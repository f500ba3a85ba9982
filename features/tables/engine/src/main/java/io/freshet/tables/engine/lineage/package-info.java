// SPDX-License-Identifier: Apache-2.0
/** OpenLineage events about the tables that a broker publishes. Start with {@link io.freshet.tables.engine.lineage.Lineage}. */
@NullMarked
package io.freshet.tables.engine.lineage;

import org.jspecify.annotations.NullMarked;
