// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.LeaderEras;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What the outside was promised: which batches were acknowledged where, what consumers have seen, how far streams were asked
 * to be trimmed. Whatever contradicts it later is a violation; the first one ends the run.
 */
public final class Ledger {
    /** A batch as clients know it. */
    public record Known(long baseOffset, long endOffset, long producerId, int sequence, int crc) {
        /** The sequence of the producer's next batch: each record has one. */
        int nextSequence() {
            return sequence + (int) (endOffset - baseOffset);
        }
    }

    /** What is known of one stream. */
    public static final class Stream {
        public final long streamId;
        public final NavigableMap<Long, Known> acknowledged = new TreeMap<>();
        public final NavigableMap<Long, Known> consumed = new TreeMap<>();
        /** Leader epoch to the end that its owner found when it opened the stream. */
        public final NavigableMap<Integer, Long> opened = new TreeMap<>();

        /** Batches that an operator has discarded and that must never reappear. */
        private final Set<Sent> discarded = new HashSet<>();

        /** The responses that producers have received. */
        private final Map<Sent, Known> responses = new HashMap<>();

        public long trimAsked;
        public long trimDone;
        private int mayLoseFromEpoch = NOTHING_MAY_BE_LOST;
        private boolean mayBeElected;

        Stream(long streamId) {
            this.streamId = streamId;
        }

        /** Whether the owner under {@code leaderEpoch}, who has not opened the stream yet, may find less than was acknowledged. */
        boolean mayLose(int leaderEpoch) {
            Integer before = opened.lowerKey(leaderEpoch);
            // The first owner may have opened the stream before this ledger knew it.
            boolean isElected = mayBeElected && LeaderEras.firstValid(leaderEpoch) > (before == null ? 0 : before);
            return !opened.containsKey(leaderEpoch) && (isElected || leaderEpoch >= mayLoseFromEpoch);
        }

        /** Whether an operator has discarded the current owner's WAL and the stream has not been opened since. */
        boolean isWalDiscarded() {
            return mayLoseFromEpoch != NOTHING_MAY_BE_LOST;
        }

        boolean isDiscarded(Known batch) {
            return discarded.contains(Sent.of(batch));
        }
    }

    /** What a producer sent, wherever it stands in the stream. */
    private record Sent(long producerId, int sequence) {
        static Sent of(Known batch) {
            return new Sent(batch.producerId, batch.sequence);
        }
    }

    private static final int NOTHING_MAY_BE_LOST = Integer.MAX_VALUE;

    private final World world;
    private final Map<Long, Stream> streams = new TreeMap<>();
    private LongConsumer onDiscarded = streamId -> {};
    private @Nullable String violation;
    private long acknowledgedCount;
    private long consumedCount;

    public Ledger(World world) {
        this.world = world;
    }

    public void add(long streamId) {
        streams.put(streamId, new Stream(streamId));
    }

    public boolean knows(long streamId) {
        return streams.containsKey(streamId);
    }

    public List<Stream> streams() {
        return new ArrayList<>(streams.values());
    }

    public Stream stream(long streamId) {
        return Objects.requireNonNull(streams.get(streamId), "Unknown stream");
    }

    public long acknowledgedCount() {
        return acknowledgedCount;
    }

    public long consumedCount() {
        return consumedCount;
    }

    @Nullable
    public String violation() {
        return violation;
    }

    public void violated(String what) {
        if (violation == null) {
            violation = what;
            world.time.trace(world.process, () -> "VIOLATION: " + what);
        }
    }

    public void check(boolean holds, java.util.function.Supplier<String> what) {
        if (!holds) {
            violated(what.get());
        }
    }

    /** An owner has the stream open and begins to append at {@code endOffset}. */
    public void opened(long streamId, int leaderEpoch, long endOffset) {
        Stream stream = stream(streamId);
        boolean mayLose = stream.mayLose(leaderEpoch) && !isSuperseded(stream, leaderEpoch);
        stream.opened.put(leaderEpoch, endOffset);
        if (mayLose) {
            discard(stream, endOffset);
        }
        Map.Entry<Long, Known> last = stream.acknowledged.lastEntry();
        check(
                last == null || last.getValue().endOffset() <= endOffset || isSuperseded(stream, leaderEpoch),
                () -> "Stream " + streamId + " was opened under leader epoch " + leaderEpoch + " at its end "
                        + endOffset + " although " + last + " was acknowledged before");
    }

    private static boolean isSuperseded(Stream stream, int leaderEpoch) {
        return stream.opened.higherKey(leaderEpoch) != null;
    }

    /**
     * Records that an operator discards the data that is not in an object. The next owner, at {@code fromLeaderEpoch} or later, may find
     * fewer records than were acknowledged. The missing records must never reappear.
     */
    public void mayLose(long streamId, int fromLeaderEpoch) {
        stream(streamId).mayLoseFromEpoch = fromLeaderEpoch;
    }

    /** Records that an operator has requested unclean elections, each of which discards the data that only the lost owner had. */
    public void mayBeElected() {
        streams.values().forEach(stream -> stream.mayBeElected = true);
    }

    /** Notifies {@code listener} of streams whose clients must restart because records that they have seen were discarded. */
    public void onDiscarded(LongConsumer listener) {
        onDiscarded = listener;
    }

    private void discard(Stream stream, long endOffset) {
        stream.mayLoseFromEpoch = NOTHING_MAY_BE_LOST;
        int lost = 0;
        for (NavigableMap<Long, Known> known : List.of(stream.acknowledged, stream.consumed)) {
            Map.Entry<Long, Known> last = known.lastEntry();
            while (last != null && last.getValue().endOffset() > endOffset) {
                known.remove(last.getKey());
                stream.discarded.add(Sent.of(last.getValue()));
                lost++;
                last = known.lastEntry();
            }
        }
        if (lost > 0) {
            world.counts.add("records are given up");
            world.time.note(world.process, "given up is what follows in stream", stream.streamId, endOffset);
            onDiscarded.accept(stream.streamId);
        }
    }

    /** Records that the WAL confirmed this owner's append as durable, so it may now be reported to a client. */
    public void durable(long streamId, int leaderEpoch, Known batch) {
        Stream stream = stream(streamId);
        Map.Entry<Integer, Long> newer = stream.opened.higherEntry(leaderEpoch);
        check(
                newer == null || batch.endOffset() <= newer.getValue(),
                () -> "The owner of stream " + streamId + " under leader epoch " + leaderEpoch + " acknowledges "
                        + batch + " although leader epoch " + newer.getKey() + " has opened the stream at "
                        + newer.getValue());
        Known other = stream.acknowledged.get(batch.baseOffset());
        check(
                other == null || other.equals(batch),
                () -> "Stream " + streamId + ": " + batch + " is acknowledged where " + other + " was before");
        stream.acknowledged.put(batch.baseOffset(), batch);
        stream.discarded.remove(Sent.of(batch)); // sent before the discard, accepted after it
    }

    /** Records that a producer received an acknowledgment. */
    public void acknowledged(long streamId, Known batch) {
        acknowledgedCount++;
        Stream stream = stream(streamId);
        Known known = stream.acknowledged.get(batch.baseOffset());
        check(
                batch.equals(known),
                () -> "Stream " + streamId + ": a client was told of " + batch + ", durable there is " + known);
        Known former = stream.responses.put(Sent.of(batch), batch);
        check(
                former == null || former.equals(batch),
                () -> "Stream " + streamId + ": one batch was acknowledged as " + former + " and as " + batch);
    }

    public void consumed(long streamId, Known batch) {
        consumedCount++;
        Stream stream = stream(streamId);
        check(
                !stream.isDiscarded(batch),
                () -> "Stream " + streamId + ": a consumer saw " + batch + ", which an operator had given up");
        Known seen = stream.consumed.putIfAbsent(batch.baseOffset(), batch);
        check(
                seen == null || seen.equals(batch),
                () -> "Stream " + streamId + ": a consumer saw " + seen + " and later " + batch);
        Known known = stream.acknowledged.get(batch.baseOffset());
        check(
                known == null || known.equals(batch),
                () -> "Stream " + streamId + ": a consumer saw " + batch + ", acknowledged is " + known);
    }

    public void trimAsked(long streamId, long toOffset) {
        Stream stream = stream(streamId);
        stream.trimAsked = Math.max(stream.trimAsked, toOffset);
    }

    public void trimDone(long streamId, long toOffset) {
        Stream stream = stream(streamId);
        stream.trimDone = Math.max(stream.trimDone, toOffset);
    }
}
