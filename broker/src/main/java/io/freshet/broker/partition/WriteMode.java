// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

/** Who may append to a partition. */
public enum WriteMode {
    /** Clients and coordinators. */
    OPEN,
    /** Only {@link CopiedLog#append}: another cluster orders the records, ends their transactions and deletes them. */
    COPIED,
    /** All writes are held temporarily. */
    HELD
}
