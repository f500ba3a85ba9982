// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

/** What a start may do with what it found where its block WAL should be; see {@link BlockWalCheck}. */
public enum BlockWalVerdict {
    /** It is the WAL that the broker used last: go on with it. */
    CONTINUE,
    /** A new WAL may be created: either the device is blank and no records are missing, or its WAL was discarded. */
    FORMAT,
    /** Nothing is there, but the last WAL may hold records that no object holds. */
    MISSING,
    /** An older copy of the last WAL. */
    OLDER,
    /** Another WAL of this broker, whose records do not follow on what objects hold. */
    OTHER,
    /** The WAL of another broker, or of another cluster. */
    FOREIGN;

    /** Whether the broker must not start. */
    public boolean isRejection() {
        return this != CONTINUE && this != FORMAT;
    }
}
