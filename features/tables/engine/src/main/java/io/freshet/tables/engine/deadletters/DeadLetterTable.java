// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import java.util.Optional;
import org.apache.iceberg.Table;

/** Where one table's dead letters are. Made only when there are some. */
public interface DeadLetterTable {
    Optional<Table> find();

    /** The table, made with the columns of {@link DeadLetterLayout} if it is new. */
    Table openOrCreate();
}
