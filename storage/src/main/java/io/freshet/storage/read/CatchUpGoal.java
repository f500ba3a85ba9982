// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

/**
 * The progress that the throttle must allow a sequential reader: twice as fast as its partition grows, so that its lag always shrinks.
 *
 * @param logEndOffset the end of the partition at the latest read
 * @param dueOffset reads below it are not throttled
 */
record CatchUpGoal(long logEndOffset, long dueOffset) {
    /** The goal for the next read, which starts at {@code offset}. */
    CatchUpGoal advance(long offset, long newLogEndOffset) {
        long appended = Math.max(0, Math.min(Integer.MAX_VALUE, newLogEndOffset - logEndOffset));
        return new CatchUpGoal(newLogEndOffset, Math.max(offset, dueOffset + 2 * appended));
    }
}
