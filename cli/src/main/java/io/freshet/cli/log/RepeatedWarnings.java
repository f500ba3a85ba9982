// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.log;

import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/**
 * Passes the first few identical warnings of each minute, and then logs how many it suppressed. Warnings that differ in any way,
 * other levels and the audit log always pass. Log4j's BurstFilter would drop unrelated warnings too, and keeps no count.
 */
public final class RepeatedWarnings extends AbstractFilter {
    private static final String AUDIT_LOGGER = "kafka.authorizer.logger";
    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final int PASSED_PER_PERIOD = 3;

    /** These two bound the memory. Warnings beyond them pass. */
    private static final int MAX_WARNINGS = 1_000;

    private static final int MAX_CHARS = 2_000;

    private record Warning(String logger, String text) {}

    private final LoggerContext context;
    private final Map<Warning, Long> counts = new LinkedHashMap<>();

    RepeatedWarnings(LoggerContext context) {
        this.context = context;
    }

    /** Adds this filter and {@link FencedShareLeaders} to the root logger of this process, also after its configuration is reloaded. */
    public static void limit() {
        if (LogManager.getContext(false) instanceof LoggerContext context) {
            RepeatedWarnings filter = new RepeatedWarnings(context);
            context.addPropertyChangeListener(change -> filter.attach());
            filter.attach();
            Thread reporter = Threads.newThread("repeated-warnings", () -> {
                while (!Thread.currentThread().isInterrupted()) {
                    Threads.pause(PERIOD);
                    filter.endPeriod();
                }
            });
            reporter.setDaemon(true);
            reporter.start();
        }
    }

    synchronized void attach() {
        LoggerConfig root = context.getConfiguration().getRootLogger();
        for (AbstractFilter filter : List.of(FencedShareLeaders.FILTER, this)) {
            root.removeFilter(filter);
            root.addFilter(filter);
        }
    }

    @Override
    public Result filter(LogEvent event) {
        if (!event.getLevel().equals(Level.WARN) || AUDIT_LOGGER.equals(event.getLoggerName())) {
            return Result.NEUTRAL;
        }
        String text = event.getMessage().getFormattedMessage()
                + (event.getThrown() == null ? "" : " (" + event.getThrown() + ")");
        return text.length() > MAX_CHARS || passes(new Warning(event.getLoggerName(), text))
                ? Result.NEUTRAL
                : Result.DENY;
    }

    private synchronized boolean passes(Warning warning) {
        if (counts.size() >= MAX_WARNINGS && !counts.containsKey(warning)) {
            return true;
        }
        return counts.merge(warning, 1L, Long::sum) <= PASSED_PER_PERIOD;
    }

    void endPeriod() {
        Map<Warning, Long> ended;
        synchronized (this) {
            ended = new LinkedHashMap<>(counts);
            counts.clear();
        }
        ended.forEach((warning, count) -> {
            if (count > PASSED_PER_PERIOD) {
                context.getLogger(warning.logger)
                        .warn("Suppressed {} more in the last minute: {}", count - PASSED_PER_PERIOD, warning.text);
            }
        });
    }
}
