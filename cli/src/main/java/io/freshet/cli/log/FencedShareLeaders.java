// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.log;

import org.apache.kafka.common.protocol.Errors;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * Drops the errors that Kafka logs when the former leader of a share partition is fenced. That is routine after a move, because its
 * acquisition locks still expire, and the coordinator logs it too. Log4j's RegexFilter cannot match an exception.
 */
final class FencedShareLeaders extends AbstractFilter {
    static final FencedShareLeaders FILTER = new FencedShareLeaders();

    @Override
    public Result filter(LogEvent event) {
        if (!event.getLevel().equals(Level.ERROR) || !event.getLoggerName().contains("kafka.server.share.")) {
            return Result.NEUTRAL;
        }
        String text = event.getMessage().getFormattedMessage() + event.getThrown();
        return text.contains(Errors.FENCED_LEADER_EPOCH.message()) ? Result.DENY : Result.NEUTRAL;
    }
}
