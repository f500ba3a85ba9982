// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.Map;

/**
 * Marks the end of the S3 WAL of a dead or fenced process. A seal is final: a second seal of the same WAL must be identical.
 *
 * @param brokerId the WAL's owner
 * @param brokerEpoch the owner's registration
 * @param endSlot slot after the last one that counts
 * @param streamEnds for each stream with records in a live slot, the end offset of the last one
 */
public record WalSeal(int brokerId, long brokerEpoch, long endSlot, Map<Long, Long> streamEnds) {
    public WalSeal {
        streamEnds = Map.copyOf(streamEnds);
    }
}
