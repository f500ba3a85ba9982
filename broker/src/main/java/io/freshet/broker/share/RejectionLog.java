// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.common.runtime.LogLimiter;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Filters the log of Kafka's share coordinator, which logs every rejected request as an error, so invalid requests could fill the disk. An
 * error without an exception is such a rejection. Rejections are logged as at most one warning every ten seconds, with the number
 * suppressed. Thread-safe.
 */
final class RejectionLog {
    private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);

    private final LongSupplier nanoTime;
    private final LogLimiter warnings = new LogLimiter(Duration.ofSeconds(10));
    private final LogLimiter fencings = new LogLimiter(Duration.ofSeconds(10));

    RejectionLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Creates a log context. All loggers created by this object share one rejection count. */
    LogContext context(String prefix) {
        return new LogContext(prefix) {
            @Override
            public Logger logger(Class<?> type) {
                return filtered(super.logger(type));
            }
        };
    }

    Logger filtered(Logger real) {
        return new Filtered(real);
    }

    private void rejected(Logger log, String message, Object @Nullable [] arguments) {
        boolean isFencing = message.contains("leader epoch is smaller");
        if (!(isFencing ? fencings : warnings).tryAcquire(nanoTime.getAsLong())) {
            return;
        }
        if (isFencing) {
            // This is routine after a move. Kafka's own loggers omit INFO by default.
            LOG.info(
                    "Fenced a former leader of a share partition ({} similar messages suppressed): {}",
                    fencings.takeSuppressed(),
                    MessageFormatter.basicArrayFormat(message, arguments));
            return;
        }
        log.warn(
                "Rejected an invalid share group state request ({} similar warnings suppressed): {}",
                warnings.takeSuppressed(),
                MessageFormatter.basicArrayFormat(message, arguments));
    }

    private final class Filtered extends LegacyAbstractLogger {
        private final transient Logger real;

        Filtered(Logger real) {
            this.name = real.getName();
            this.real = real;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String message,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            if (level == Level.ERROR && thrown == null) {
                rejected(real, message, arguments);
            } else {
                real.makeLoggingEventBuilder(level)
                        .setCause(thrown)
                        .log(MessageFormatter.basicArrayFormat(message, arguments));
            }
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        public boolean isTraceEnabled() {
            return real.isTraceEnabled();
        }

        @Override
        public boolean isDebugEnabled() {
            return real.isDebugEnabled();
        }

        @Override
        public boolean isInfoEnabled() {
            return real.isInfoEnabled();
        }

        @Override
        public boolean isWarnEnabled() {
            return real.isWarnEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return real.isErrorEnabled();
        }
    }
}
