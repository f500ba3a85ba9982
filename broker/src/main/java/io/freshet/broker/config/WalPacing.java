// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStores;
import io.freshet.wal.slot.S3WalConfig.Batching;
import io.freshet.wal.slot.S3WalConfig.Flight;
import java.util.List;

/** When the S3 WAL or the express WAL writes a slot, and how many it writes concurrently. */
public record WalPacing(Batching batching, Flight flight) {
    /** The WAL closes after the listeners and the last upload, so no client waits for the entries that are still pending. */
    private static final int CLOSE_TIMEOUT_MS = 2_000;

    /**
     * @param lane {@link WalKeys#S3} or {@link WalKeys#EXPRESS}
     * @param capacityBytes of the WAL, which no batch exceeds
     */
    static WalPacing of(KafkaSettings kafka, String lane, List<String> uris, long capacityBytes) {
        if (lane.equals(WalKeys.EXPRESS)
                && uris.isEmpty()
                && WalKeys.lanes(kafka).contains(lane)) {
            return new WalPacing(Batching.IMMEDIATE, Flight.IMMEDIATE);
        }
        boolean isFast = lane.equals(WalKeys.EXPRESS) || isS3Fast(kafka, uris);
        Batching batching = isFast ? Batching.FAST : Batching.DEFAULT;
        Flight flight = isFast ? Flight.FAST : Flight.DEFAULT;
        Keys keys = new Keys(kafka, "wal." + lane + ".");
        int minAgeMs = keys.get("batch.age.min.ms", batching.minAgeMs()).intValue();
        int maxAgeMs = keys.get("batch.age.max.ms", batching.maxAgeMs()).intValue();
        if (minAgeMs > maxAgeMs && WalKeys.lanes(kafka).contains(lane)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    keys.prefix + "batch.age.min.ms=" + minAgeMs + " exceeds " + keys.prefix + "batch.age.max.ms="
                            + maxAgeMs + ". Lower the minimum or raise the maximum.");
        }
        return new WalPacing(
                new Batching(
                        (int) Math.min(
                                keys.get("batch.bytes", batching.maxBytes()).intValue(), capacityBytes),
                        Math.min(minAgeMs, maxAgeMs),
                        maxAgeMs,
                        keys.get("latency.target.ms", batching.latencyTargetMs())
                                .intValue(),
                        keys.get("puts.per.second", 1000.0 / maxAgeMs).doubleValue(),
                        batching.putBurst(),
                        keys.isSet("puts.per.second")),
                new Flight(
                        keys.get("puts.in.flight", flight.maxSlots()).intValue(),
                        keys.get("bytes.in.flight", flight.maxBytes()).longValue(),
                        keys.get("hedge.min.ms", flight.minHedgeDelayMs()).intValue(),
                        flight.maxRecordBytes(),
                        flight.readAheadSlots(),
                        CLOSE_TIMEOUT_MS));
    }

    private static boolean isS3Fast(KafkaSettings kafka, List<String> uris) {
        return switch (kafka.getString(WalKeys.WAL_S3_PACING)) {
            case WalKeys.PACING_FAST -> true;
            case WalKeys.PACING_STANDARD -> false;
            default -> uris.stream().anyMatch(uri -> ObjectStores.address(uri).isDirectoryBucket());
        };
    }

    private record Keys(KafkaSettings kafka, String prefix) {
        boolean isSet(String name) {
            return kafka.originals().containsKey(prefix + name);
        }

        Number get(String name, Number otherwise) {
            return isSet(name) && kafka.values().get(prefix + name) instanceof Number value ? value : otherwise;
        }
    }
}
