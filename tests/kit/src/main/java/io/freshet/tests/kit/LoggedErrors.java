// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;

/** Reports the errors that servers log in this JVM as {@link Incidents}, until it is closed. */
final class LoggedErrors extends AbstractAppender implements AutoCloseable {
    /** The loggers of the test's own clients and stores. {@link BufferLeaks} reports what Netty's detector logs. */
    private static final Pattern OTHERS = Pattern.compile(
            "org\\.apache\\.kafka\\.(clients|streams)\\.|org\\.(gaul|testcontainers)\\.|org\\.eclipse\\.jetty\\.|io\\.netty\\.util\\.ResourceLeakDetector");

    private final LoggerContext context = LoggerContext.getContext(false);

    private LoggedErrors() {
        super("incidents", null, null, true, Property.EMPTY_ARRAY);
    }

    static AutoCloseable watch() {
        LoggedErrors errors = new LoggedErrors();
        errors.start();
        errors.context.getConfiguration().getRootLogger().addAppender(errors, Level.WARN, null);
        errors.context.updateLoggers();
        return errors;
    }

    @Override
    public void append(LogEvent event) {
        StringWriter trace = new StringWriter();
        if (event.getThrown() != null) {
            event.getThrown().printStackTrace(new PrintWriter(trace));
        }
        String entry = event.getLevel() + " [" + event.getThreadName() + "] " + event.getLoggerName() + ": "
                + event.getMessage().getFormattedMessage() + "\n" + trace;
        if (ServerLog.isIncident(entry)
                && !OTHERS.matcher(event.getLoggerName()).lookingAt()) {
            Incidents.report(entry.strip());
        }
    }

    @Override
    public void close() {
        context.getConfiguration().getRootLogger().removeAppender(getName());
        context.updateLoggers();
        stop();
    }
}
