// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A step of a migration that can lose something, and its gates. The slowest are first, so that the results that change are recent. */
enum GatedStep {
    SWITCH,
    /** All linked topics are switched, but others may be selected. */
    SWITCH_AGAIN,
    RETURN,
    /** The end of a return, after which groups can move back. Its gate writes their positions to the source. */
    RETURN_GROUPS,
    FINISH,
    /** The finish of some topics, after which the source's revocations no longer reach them. */
    KEEP_ACLS,
    /** The end of a migration, after which the copied ACLs apply to all topics and groups. */
    RELEASE_ACLS,
    /** The deletion of copies. */
    DELETE;

    /** The gates of a round are evaluated concurrently. */
    List<Set<Gate>> rounds() {
        return switch (this) {
            case SWITCH ->
                List.of(
                        EnumSet.of(Gate.CONTENT, Gate.SCHEMAS),
                        EnumSet.of(
                                Gate.SOURCE,
                                Gate.TOPICS,
                                Gate.TRANSACTIONS,
                                Gate.GROUPS,
                                Gate.FENCE,
                                Gate.ACCESS,
                                Gate.WAY_BACK,
                                Gate.HISTORY),
                        EnumSet.of(Gate.DIRECT_WRITERS));
            case SWITCH_AGAIN -> List.of(EnumSet.of(Gate.TOPICS));
            case RETURN -> List.of(EnumSet.of(Gate.TRANSACTIONS, Gate.HISTORY));
            case RETURN_GROUPS -> List.of(EnumSet.of(Gate.GROUPS));
            case FINISH -> List.of(EnumSet.of(Gate.SCHEMAS), EnumSet.of(Gate.TOPICS, Gate.GROUPS, Gate.WAY_BACK));
            case KEEP_ACLS, RELEASE_ACLS -> List.of(EnumSet.of(Gate.ACCESS));
            case DELETE -> List.of(EnumSet.of(Gate.GROUPS, Gate.HISTORY));
        };
    }
}
