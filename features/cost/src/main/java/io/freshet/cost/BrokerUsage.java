// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The usage that one broker measured over a period, sent between brokers as JSON. Fields may be added, and missing fields are 0.
 *
 * @param measuredMs the period that the counts cover; sizes are current values
 * @param writes write and list requests to the store
 * @param reads read requests to the store
 * @param free requests that stores do not bill: deletions and upload aborts
 * @param writtenBytes bytes sent to the store
 * @param readBytes bytes received from the store
 * @param slots objects that the S3 WAL wrote, included in the writes
 * @param fullSlots the number of full slots that would hold the same bytes
 * @param slotAgeMs the maximum age at which the WAL writes a slot that is not full
 * @param topics the topics that have partitions on this broker or had traffic
 * @param zones null if the broker has no rack
 * @param wals the lanes with their own stores, whose requests and slots are not in the other fields; null from older brokers
 */
public record BrokerUsage(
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
        List<TopicUsage> topics,
        @Nullable ZoneUsage zones,
        @Nullable List<WalUsage> wals) {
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
    public record TopicUsage(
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
