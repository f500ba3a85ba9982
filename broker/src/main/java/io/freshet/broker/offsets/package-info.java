// SPDX-License-Identifier: Apache-2.0
/**
 * The APIs for a partition's offsets: ListOffsets, OffsetForLeaderEpoch, DeleteRecords and DescribeProducers. Runs on event loops and
 * completes on storage threads; nothing blocks.
 */
@NullMarked
package io.freshet.broker.offsets;

import org.jspecify.annotations.NullMarked;
