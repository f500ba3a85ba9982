// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

/** The columns of the matrix. The broker that is killed or frozen leads a third of the partitions, and coordinates all groups. */
enum Fault {
    /** The start of the clients. */
    NONE,
    /** Partitions and groups get other leaders. */
    MOVE,
    ROLLING_RESTART,
    /** SIGKILL, until the clients have recovered. */
    KILL,
    /** The same for the node that is also the active controller. */
    KILL_CONTROLLER,
    /** SIGSTOP for longer than a session, and SIGCONT. */
    FREEZE
}
