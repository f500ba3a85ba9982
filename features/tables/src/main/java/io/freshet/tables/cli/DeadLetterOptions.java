// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which dead letters a command is for. */
final class DeadLetterOptions {
    @Option(names = "--partition", paramLabel = "N", description = "Only dead letters from this partition.")
    @Nullable
    Integer partition;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Only dead letters whose reason contains this text.")
    @Nullable
    String reason;

    @Option(names = "--from-offset", paramLabel = "N", description = "Only dead letters at or after this offset.")
    @Nullable
    Long fromOffset;

    @Option(names = "--to-offset", paramLabel = "N", description = "Only dead letters before this offset.")
    @Nullable
    Long toOffset;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = InstantText.class,
            description = "Only records with a timestamp at or after this time, such as 2026-03-01T12:00:00Z.")
    @Nullable
    Instant since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = InstantText.class,
            description = "Only records with a timestamp before this time.")
    @Nullable
    Instant until;

    DeadLetterOptions() {}

    DeadLetterFilter filter() {
        return new DeadLetterFilter(
                Optional.ofNullable(partition),
                Optional.ofNullable(reason),
                Optional.ofNullable(fromOffset),
                Optional.ofNullable(toOffset),
                Optional.ofNullable(since).map(Instant::toEpochMilli),
                Optional.ofNullable(until).map(Instant::toEpochMilli));
    }
}
