// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The log file of a Freshet process, from the end that it had when this object was created. Thread-safe. */
public final class ServerLog {
    private static final Pattern INCIDENT = Pattern.compile(String.join(
            "|",
            "^[\\[\\d :.,TZ\\]-]*(main )?(ERROR|FATAL) ",
            "\"level\":\"(ERROR|FATAL)\"",
            "^Exception in thread ",
            // A server that abandons its shutdown only warns, and exits with 0.
            "did not shut down within",
            "did not close cleanly",
            // From freshet up --brokers
            "^Node \\d+ exited"));

    /**
     * Kafka's group coordinator logs these, also in Kafka: if it moves or stops while it removes the offsets of a deleted topic, and if it
     * rejects a late marker of a transaction coordinator that has moved.
     */
    private static final Pattern AS_IN_KAFKA = Pattern.compile("(?s)GroupCoordinator.* "
            + "(deleted topics .*NotCoordinatorException|transaction marker .*TransactionCoordinatorFencedException)");

    /** The lines of a stack trace belong to the entry before them. */
    private static final Pattern ENTRY_START =
            Pattern.compile("\n(?=\\[?\\d{4}-|\\{\"|Exception in thread |Node \\d|ERROR )");

    private final Path file;
    private final long startPosition;
    private long checkedPosition;

    public ServerLog(Path file) {
        this.file = file;
        this.startPosition = file.toFile().length();
        this.checkedPosition = startPosition;
    }

    static boolean isIncident(String entry) {
        return INCIDENT.matcher(entry).find() && !AS_IN_KAFKA.matcher(entry).find();
    }

    String text() {
        return new String(read(startPosition), StandardCharsets.UTF_8);
    }

    /** Reports the errors in the complete lines that were written since the last call as {@link Incidents}. */
    public synchronized void check() {
        byte[] bytes = read(checkedPosition);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] != '\n') {
            length--;
        }
        checkedPosition += length;
        ENTRY_START
                .splitAsStream(new String(bytes, 0, length, StandardCharsets.UTF_8))
                .filter(ServerLog::isIncident)
                .forEach(entry -> Incidents.report(file + ": " + entry.strip()));
    }

    private byte[] read(long position) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            return in.readAllBytes();
        } catch (NoSuchFileException notYetOrDeleted) {
            return new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
