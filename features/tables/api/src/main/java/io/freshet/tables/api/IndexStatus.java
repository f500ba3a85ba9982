// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

/**
 * The response to an {@link IndexAction}.
 *
 * @param reason why the index is unavailable; otherwise empty
 * @param snapshotId of the snapshot that a scanned index describes, as text because some JSON readers round such numbers
 * @param keys how many entries it has
 * @param digest of their keys, files and positions, in hexadecimal
 */
public record IndexStatus(State state, String reason, String snapshotId, long keys, String digest) {
    public static final IndexStatus PENDING = new IndexStatus(State.pending, "", "", 0, "");
    public static final IndexStatus DISCARDED = new IndexStatus(State.discarded, "", "", 0, "");

    /** In the spelling of the HTTP API. */
    public enum State {
        /** The action is queued or in progress; the caller repeats the request to get the result. */
        pending,
        scanned,
        discarded,
        unavailable
    }

    public static IndexStatus unavailable(String reason) {
        return new IndexStatus(State.unavailable, reason, "", 0, "");
    }
}
