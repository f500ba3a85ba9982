// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one broker has measured for some time. It travels between brokers as JSON: fields may be added, and those that are missing are 0.
 *
 * @param measuredMs for how long what follows was counted; sizes are those of now
 * @param writes requests to the store that write or list
 * @param reads requests to the store that read
 * @param free requests that stores do not bill: deletions, and uploads that were given up
 * @param writtenBytes sent to the store
 * @param readBytes that the store sent
 * @param slots objects that the s3 WAL lane wrote, among the writes
 * @param fullSlots how many would have been enough for the same bytes, had each been full
 * @param slotAgeMs the greatest age at which the lane writes a slot that is not full
 * @param topics those that have partitions here, or had traffic
 * @param zones null if the broker has no rack
 * @param wals the lanes with stores of their own, whose requests and slots are not in the other fields; null from older brokers
 */
public record BrokerUse(
        int brokerId,
        long measuredMs,
        long writes,
        long reads,
        long free,
        long writtenBytes,
        long readBytes,
        long slots,
        long fullSlots,
        int slotAgeMs,
        List<TopicUse> topics,
        @Nullable ZoneUse zones,
        @Nullable List<WalUse> wals) {
    /**
     * One topic's part.
     *
     * @param keptBytes between log start and log end
     * @param oldBytes those of them that half of its retention time would delete
     * @param retentionMs the topic's; −1 if it keeps records whatever their age
     * @param bytesIn appended
     * @param bytesOut sent to consumers
     * @param oldBytesOut those of them that had to be read back from objects
     * @param otherZoneBytesOut those of them that went to another zone
     * @param otherZoneBytesIn produced by clients in another zone
     * @param unknownZoneBytes produced or fetched by clients without a zone; 0 if the broker has no rack
     * @param compressedShare what zstd would leave of a sample of its newest records, 0 to 1; 1 if they are compressed already, or not known
     */
    public record TopicUse(
            String topic,
            long keptBytes,
            long oldBytes,
            long retentionMs,
            long bytesIn,
            long bytesOut,
            long oldBytesOut,
            long otherZoneBytesOut,
            long otherZoneBytesIn,
            long unknownZoneBytes,
            double compressedShare) {}
}
