// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.inspect;

import io.freshet.metadata.balance.Amounts;
import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.BalanceDescription.BrokerState;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.metadata.balance.Resource;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The JSON document of {@code /api/balance}; both ends of the wire use these types. */
public final class BalanceResponses {
    /** The only place where the reason of a move names a topic. */
    private static final Pattern EXCHANGED_PARTITION = Pattern.compile("(?<=in exchange for )([\\w.-]+)-\\d+");

    private BalanceResponses() {}

    /**
     * {@code /api/balance}.
     *
     * @param bootstrap the responding node's address for Kafka clients
     * @param controllerId the node that plans
     * @param enabled whether partitions are moved; plans are computed either way
     * @param moves the planned moves, in order
     * @param movesComplete whether the list is complete
     * @param movesAllowed how many of them may begin now
     * @param underWay requested moves that have not finished
     * @param restingPartitions partitions that stay because they were created or moved within the last minute
     * @param notes one sentence for each condition that delays moves or cannot be fixed
     */
    public record Balance(
            String bootstrap,
            int controllerId,
            boolean enabled,
            double tolerance,
            int movesPerMinute,
            List<String> excludedTopics,
            List<Integer> excludedBrokers,
            List<Broker> brokers,
            Amount mean,
            List<Move> moves,
            boolean movesComplete,
            int movesAllowed,
            int movesInLastMinute,
            List<Move> underWay,
            int excludedPartitions,
            int restingPartitions,
            List<String> notes) {}

    /** Per second, and partitions. */
    public record Amount(double bytesIn, double bytesOut, double requests, double partitions) {
        /** Of one resource. */
        public double of(Resource resource) {
            return switch (resource) {
                case BYTES_IN -> bytesIn;
                case BYTES_OUT -> bytesOut;
                case REQUESTS -> requests;
                case PARTITIONS -> partitions;
            };
        }

        /** With its unit. */
        public String text(Resource resource) {
            return Amounts.text(resource, of(resource));
        }
    }

    /**
     * One broker.
     *
     * @param whyNot why it takes no part; empty if it does
     */
    public record Broker(int id, @Nullable String rack, String whyNot, Amount load) {}

    /** One move. A move in progress has neither loads nor a reason. */
    public record Move(
            String topic,
            int partition,
            int from,
            int to,
            double bytesIn,
            double bytesOut,
            double requests,
            String reason) {}

    /** Loads and counts cover the whole cluster; only visible topics are named. */
    static Balance of(BalanceDescription balance, String bootstrap, Predicate<String> isVisible) {
        List<Move> inProgress = balance.inProgress().stream()
                .filter(move -> isVisible.test(move.topic()))
                .map(move ->
                        new Move(move.topic(), move.partition(), move.fromBrokerId(), move.toBrokerId(), 0, 0, 0, ""))
                .toList();
        List<Move> moves = balance.moves().stream()
                .filter(move -> isVisible.test(move.topic()))
                .map(move -> move(move, isVisible))
                .toList();
        long hiddenAllowed = balance.moves().stream()
                .limit(balance.movesAllowed())
                .filter(move -> !isVisible.test(move.topic()))
                .count();
        return new Balance(
                bootstrap,
                balance.controllerId(),
                balance.settings().isEnabled(),
                balance.settings().tolerance(),
                balance.settings().movesPerMinute(),
                balance.settings().excludedTopics().stream().filter(isVisible).toList(),
                balance.settings().excludedBrokers(),
                balance.brokers().stream().map(BalanceResponses::broker).toList(),
                amount(balance.mean(), balance.meanPartitions()),
                moves,
                balance.isComplete() && moves.size() == balance.moves().size(),
                balance.movesAllowed() - (int) hiddenAllowed,
                balance.movesInLastMinute(),
                inProgress,
                balance.excludedPartitions(),
                balance.restingPartitions(),
                balance.notes());
    }

    private static Broker broker(BrokerState broker) {
        return new Broker(broker.id(), broker.rack(), broker.whyNot(), amount(broker.load(), broker.partitions()));
    }

    private static Amount amount(Load load, double partitions) {
        return new Amount(load.bytesIn(), load.bytesOut(), load.requests(), partitions);
    }

    private static Move move(PlannedMove move, Predicate<String> isVisible) {
        Matcher other = EXCHANGED_PARTITION.matcher(move.reason());
        boolean namesHiddenTopic = other.find() && !isVisible.test(other.group(1));
        return new Move(
                move.topic(),
                move.partition(),
                move.fromBrokerId(),
                move.toBrokerId(),
                move.load().bytesIn(),
                move.load().bytesOut(),
                move.load().requests(),
                namesHiddenTopic ? other.replaceFirst("another partition") : move.reason());
    }
}
