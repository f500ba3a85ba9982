// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.partition.ProducerSnapshots.Transactional;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * What a point shows of the transactions in a partition.
 *
 * @param isStranded whether its broker reports overdue uploads, or has failed with records that no other broker can upload
 * @param maxTimestampMs of its records; {@link Long#MAX_VALUE} if all were deleted
 * @param producers its producer state, by producer ID
 * @param lastMarker searches its records for the last marker of a producer
 */
record OutputPartition(
        int brokerId,
        boolean isStranded,
        long maxTimestampMs,
        Map<Long, Transactional> producers,
        LongFunction<Optional<Marker>> lastMarker) {
    boolean isOpen(long producerId) {
        Transactional producer = producers.get(producerId);
        return producer != null && producer.isOpen();
    }

    /** Whether it has this marker or a later one; empty if it does not know the producer, or the marker was deleted. */
    Optional<Boolean> reaches(long producerId, Marker marker) {
        Transactional producer = producers.get(producerId);
        if (producer == null) {
            return Optional.empty();
        }
        if (producer.producerEpoch() != marker.producerEpoch() || !marker.hasTime() || !producer.hasMarker()) {
            return Optional.of(Marker.of(producer.producerEpoch()).reaches(marker));
        }
        return producer.markerTimeMs() >= 0
                ? Optional.of(producer.markerTimeMs() >= marker.timeMs())
                : lastMarker.apply(producerId).map(last -> last.reaches(marker));
    }
}
