// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import java.time.DateTimeException;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a moment as options take it. */
public final class InstantText implements ITypeConverter<Instant> {
    public InstantText() {}

    @Override
    public Instant convert(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not a valid time; use the format 2026-03-01T12:00:00Z");
        }
    }
}
