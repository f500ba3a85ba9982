// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/** A value of {@link TableKeys#BROKERS}: broker IDs, and ranges of them. */
public final class BrokerPool {
    private final List<Range> ranges;
    private final boolean hasRanges;

    /** Both ends are inclusive. */
    private record Range(int first, int last) {}

    private BrokerPool(List<Range> ranges, boolean hasRanges) {
        this.ranges = ranges;
        this.hasRanges = hasRanges;
    }

    /** @throws ConfigException if the value is invalid */
    public static BrokerPool parse(String value) {
        try {
            List<Range> ranges = Stream.of(value.split("[,\\s]+"))
                    .filter(entry -> !entry.isEmpty())
                    .map(BrokerPool::range)
                    .toList();
            return new BrokerPool(ranges, value.contains("-"));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    TableKeys.BROKERS,
                    value,
                    "expected a list of broker ids or ranges, such as 4,5 or 100-199 or 100- (see freshet broker list)");
        }
    }

    private static Range range(String entry) {
        String[] ends = entry.split("-", 2);
        int first = Integer.parseUnsignedInt(ends[0]);
        if (ends.length == 1) {
            return new Range(first, first);
        }
        int last = ends[1].isEmpty() ? Integer.MAX_VALUE : Integer.parseUnsignedInt(ends[1]);
        if (first < 0 || last < first) {
            throw new IllegalArgumentException(entry);
        }
        return new Range(first, last);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Releases before {@code freshet.version} 4 cannot parse ranges. */
    public boolean hasRanges() {
        return hasRanges;
    }

    /** Those of {@code brokers} that are in the pool, in the order of the setting. */
    public List<Integer> members(Set<Integer> brokers) {
        return ranges.stream()
                .flatMap(range -> brokers.stream()
                        .filter(id -> range.first <= id && id <= range.last)
                        .sorted())
                .toList();
    }

    /**
     * Chooses one of the running {@link #members}. With ranges it uses rendezvous hashing, so that scaling the pool moves few tables. With
     * a plain list it agrees with earlier releases.
     */
    public Optional<Integer> committer(String topic, List<Integer> members) {
        if (hasRanges || members.isEmpty()) {
            return members.stream()
                    .max(Comparator.comparingInt(
                            id -> Utils.murmur2((id + " " + topic).getBytes(StandardCharsets.UTF_8))));
        }
        return Optional.of(members.get(Math.floorMod(topic.hashCode(), members.size())));
    }
}
