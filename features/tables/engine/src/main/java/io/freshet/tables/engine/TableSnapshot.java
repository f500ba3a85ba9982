// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import java.util.Map;

/**
 * A state of a table that it can go back to.
 *
 * @param rowsInFiles also those that were deleted since and are not rewritten yet
 * @param time of its commit, in ISO 8601
 * @param nextOffsets for each partition of the topic, from where publishing would go on
 */
public record TableSnapshot(long id, String time, long rowsInFiles, Map<Integer, Long> nextOffsets) {}
