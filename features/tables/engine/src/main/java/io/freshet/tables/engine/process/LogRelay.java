// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.proxy.ProxyFallback;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Brings the log of a child process into this one's, so that the operator's levels, layout and files hold for both. */
final class LogRelay {
    /** Makes the child write each event as one line of JSON. */
    static final String OPTION =
            "-Dlog4j2.configurationFile=classpath:io/freshet/tables/engine/process/log4j2.properties";

    private static final Logger LOG = LoggerFactory.getLogger(LogRelay.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Event(Level level, String logger, String message) {}

    private LogRelay() {}

    /** Returns when the child has ended. */
    static void copy(InputStream errors) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(errors, StandardCharsets.UTF_8))) {
            lines.lines().map(LogRelay::parse).forEach(LogRelay::log);
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("The log stream of the child process was closed", e);
        }
    }

    private static void log(Event event) {
        if (event.logger.equals(ProxyFallback.class.getName())) {
            ProxyFallback.report(event.message.strip()); // also a health problem of this node
        } else {
            LoggerFactory.getLogger(event.logger).atLevel(event.level).log(event.message.strip());
        }
    }

    private static Event parse(String line) {
        Event fromJvm = new Event(Level.WARN, LOG.getName(), line);
        try {
            return line.startsWith("{\"level\"") ? JSON.readValue(line, Event.class) : fromJvm;
        } catch (IOException cutOff) {
            return fromJvm;
        }
    }
}
