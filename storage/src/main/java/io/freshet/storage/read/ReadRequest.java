// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.read;

import io.freshet.common.stream.StreamSegment;
import java.util.List;

/**
 * What one read asks of a segment.
 *
 * @param offset first offset wanted
 * @param maxBytes bytes wanted at most
 * @param endOffset no batch that begins here or later
 * @param minOneBatch whether the first batch counts even if it is larger than {@code maxBytes}
 * @param following the segments that a sequential reader needs next
 * @param blockTargetBytes a larger block is taken for a single batch
 */
record ReadRequest(
        long streamId,
        long offset,
        int maxBytes,
        long endOffset,
        boolean minOneBatch,
        List<StreamSegment> following,
        CatchUpGoal goal,
        int blockTargetBytes) {}
