// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.common.runtime.Clock;
import java.util.function.Function;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies shared by all partitions of a broker.
 *
 * @param configs a topic's present configuration by topic name; called on each append, so it must be a cheap look-up
 * @param producers producer expiry
 * @param rejections counts rejected batches
 * @param policies a topic's additional record requirements by topic name, or null; called like {@code configs}
 * @param traffic counts what is written and read by topic
 * @param reconcilesTransactions whether open transactions are compared with their coordinators, so that writes can wait for that
 * @param maxInlineProducers a partition with more producers stores them in state blocks instead of its segments' trailers
 */
public record PartitionContext(
        Clock clock,
        Function<String, LogConfig> configs,
        ProducerStateManagerConfig producers,
        LogValidator.MetricsRecorder rejections,
        Function<String, @Nullable RecordPolicy> policies,
        TrafficByTopic traffic,
        boolean reconcilesTransactions,
        WriteRules rules,
        int maxInlineProducers) {
    /** At most 315 bytes in each trailer. */
    public static final int MAX_INLINE_PRODUCERS = 2;

    /** For partitions without {@link WriteRules}. */
    public PartitionContext(
            Clock clock,
            Function<String, LogConfig> configs,
            ProducerStateManagerConfig producers,
            LogValidator.MetricsRecorder rejections,
            Function<String, @Nullable RecordPolicy> policies,
            TrafficByTopic traffic,
            boolean reconcilesTransactions) {
        this(
                clock,
                configs,
                producers,
                rejections,
                policies,
                traffic,
                reconcilesTransactions,
                new WriteRules(),
                MAX_INLINE_PRODUCERS);
    }

    /** For partitions without record policies and without transaction coordinators. */
    public PartitionContext(
            Clock clock,
            Function<String, LogConfig> configs,
            ProducerStateManagerConfig producers,
            LogValidator.MetricsRecorder rejections,
            TrafficByTopic traffic) {
        this(clock, configs, producers, rejections, topic -> null, traffic, false);
    }
}
