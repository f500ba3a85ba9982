// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

/** Whether a command completes only when it is in the asynchronous metadata mirror. Each wait can cost a PUT. */
public enum MirrorWait {
    /** Nothing is acknowledged or deleted because of the command, or a restore makes up for its loss. */
    NONE,

    /** The change is acknowledged to a user. It is committed, so it succeeds even if the wait fails. */
    BEST_EFFORT,

    /** Records depend on the change. The command must be repeatable, because it fails with INDETERMINATE if the wait fails. */
    REQUIRED,

    /** As {@link #REQUIRED} for the object commit of a broker with a block WAL, which is then trimmed without a command. */
    REQUIRED_WITH_BLOCK_WAL
}
