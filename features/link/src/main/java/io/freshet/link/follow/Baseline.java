// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A group's offsets for one partition when the clusters were last compared. Kafka's API does not expose when an offset was committed, and a
 * reset lowers it, so only a baseline shows which cluster has the group's current position.
 *
 * @param local the offset and the leader epoch in this cluster; empty if there was none
 * @param isPending whether the source had the position, but it could not be committed here
 */
record Baseline(long sourceOffset, String local, boolean isPending) {
    private static final String PENDING = " pending";

    static Baseline of(long sourceOffset, @Nullable OffsetAndMetadata local, boolean isPending) {
        return new Baseline(sourceOffset, text(local), isPending);
    }

    /** A copied offset has no leader epoch, so a consumer that commits the same offset again changes this too. */
    private static String text(@Nullable OffsetAndMetadata local) {
        return local == null ? "" : local.offset() + "/" + local.leaderEpoch().orElse(-1);
    }

    static Baseline decode(OffsetAndMetadata stored) {
        return new Baseline(
                stored.offset(),
                stored.metadata().replace(PENDING, ""),
                stored.metadata().endsWith(PENDING));
    }

    OffsetAndMetadata encode() {
        return new OffsetAndMetadata(sourceOffset, isPending ? local + PENDING : local);
    }

    /** Whether the source has the group's position. If both offsets have changed, the lower one counts, which skips nothing. */
    boolean prefersSource(long source, OffsetAndMetadata here) {
        boolean hasSourceChanged = source != sourceOffset;
        return text(here).equals(local) ? hasSourceChanged || isPending : hasSourceChanged && source < here.offset();
    }

    /** Whether no consumer has replaced the offset that was copied. */
    boolean isCopy(OffsetAndMetadata here) {
        return here.offset() == sourceOffset && here.leaderEpoch().isEmpty();
    }
}
