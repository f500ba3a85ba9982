// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads and prints rates and durations. */
final class Amounts {
    private static final Pattern AMOUNT = Pattern.compile("\\s*(\\d{1,15}(?:\\.\\d{1,9})?)\\s*([a-z]*)(?:/s)?\\s*");

    private Amounts() {}

    static final class Bytes implements ITypeConverter<Long> {
        private static final Map<String, Long> UNITS = Map.of(
                "",
                1L,
                "b",
                1L,
                "kb",
                1_000L,
                "mb",
                1_000_000L,
                "gb",
                1_000_000_000L,
                "kib",
                1L << 10,
                "mib",
                1L << 20,
                "gib",
                1L << 30);

        @Override
        public Long convert(String text) {
            return parse(text, UNITS, "a number of bytes such as 1000000, 50MB or 50MiB");
        }
    }

    static final class Millis implements ITypeConverter<Long> {
        private static final Map<String, Long> UNITS =
                Map.of("", 1_000L, "ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L);

        @Override
        public Long convert(String text) {
            return parse(text, UNITS, "a duration such as 500ms, 30s or 5m");
        }
    }

    private static long parse(String text, Map<String, Long> units, String expected) {
        Matcher amount = AMOUNT.matcher(text.toLowerCase(Locale.ROOT));
        Long unit = amount.matches() ? units.get(amount.group(2)) : null;
        if (unit == null) {
            throw new TypeConversionException("'" + text + "' is not " + expected);
        }
        return (long) Math.ceil(new BigDecimal(amount.group(1))
                .multiply(BigDecimal.valueOf(unit))
                .doubleValue());
    }

    static String rate(long bytesPerSecond) {
        return bytesPerSecond < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB/s", bytesPerSecond / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB/s", bytesPerSecond / 1024.0 / 1024);
    }

    static String duration(long seconds) {
        return seconds < 120
                ? seconds + " s"
                : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h " + seconds / 60 % 60 + " min";
    }
}
