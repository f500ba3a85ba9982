// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.state;

/** Which cluster orders the writes to a linked topic. The names are stored. */
public enum Phase {
    /** The source does. Its records are copied, and writes are forwarded to it. */
    COPYING,
    /** The source still does. Writes are held while the last records are copied. */
    SWITCHING,
    /** This cluster does, and the feed keeps the source equal. */
    SWITCHED,
    /** This cluster still does. Writes are held while the feed sends the last records. */
    RETURNING,
    /** The topic is an ordinary one. */
    FINISHED;

    public boolean isCopied() {
        return this == COPYING || this == SWITCHING;
    }

    public boolean isFed() {
        return this == SWITCHED || this == RETURNING;
    }

    public boolean acceptsWrites() {
        return this == SWITCHED || this == FINISHED;
    }
}
