// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date and time that was read from text or from a number.
 *
 * @param offsetSeconds from UTC; 0 if none was given
 * @param isExact false if the source has more detail, such as a leap second or a tenth fractional digit
 */
public record ParsedDateTime(LocalDateTime local, int offsetSeconds, boolean isExact) {
    private static final int MAX_LENGTH = 100;
    private static final int NANO_DIGITS = 9;
    private static final int LAST_NANO = 999_999_999;

    /** Seconds since 1970 with more digits are beyond all columns. */
    private static final int MAX_SECOND_DIGITS = 15;

    /** Groups 1 to 3 are an extended date, 4 to 6 a basic one. */
    private static final String DATE = "(?:(\\d{4}|[+-]\\d{4,9})-(\\d\\d)-(\\d\\d)|(\\d{4})(\\d\\d)(\\d\\d))";

    /** Groups 7 to 10. */
    private static final String TIME = "(\\d\\d)(?::?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d+))?)?)?";

    /** Groups 11 to 14 are the offset, 15 is the region that Java and RFC 9557 append. */
    private static final String ZONE =
            " ?(?:Z|UTC|GMT|([+-])([01]\\d|2[0-3])(?::?([0-5]\\d)(?::?([0-5]\\d))?)?)(\\[.+])?";

    private static final Pattern ISO =
            Pattern.compile(DATE + "(?:[T ]" + TIME + "(?:" + ZONE + ")?)?", Pattern.CASE_INSENSITIVE);

    /** Reads ISO 8601 and RFC 3339; null if the text is neither. */
    public static @Nullable ParsedDateTime parse(String text) {
        Matcher parts = ISO.matcher(text.strip());
        if (text.length() > MAX_LENGTH || !parts.matches()) {
            return null;
        }
        try {
            return of(parts);
        } catch (DateTimeException e) {
            return null;
        }
    }

    private static ParsedDateTime of(Matcher parts) {
        int first = parts.start(1) < 0 ? 4 : 1;
        LocalDate date = LocalDate.of(number(parts, first), number(parts, first + 1), number(parts, first + 2));
        String fraction = parts.start(10) < 0 ? "" : parts.group(10);
        int nanos = 0;
        boolean isExact = parts.start(15) < 0;
        for (int i = 0; i < Math.max(NANO_DIGITS, fraction.length()); i++) {
            int digit = i < fraction.length() ? fraction.charAt(i) - '0' : 0;
            if (i < NANO_DIGITS) {
                nanos = nanos * 10 + digit;
            } else {
                isExact &= digit == 0;
            }
        }
        int offset = number(parts, 12) * 3600 + number(parts, 13) * 60 + number(parts, 14);
        int signed = "-".equals(parts.group(11)) ? -offset : offset;
        int hour = number(parts, 7);
        int minute = number(parts, 8);
        int second = number(parts, 9);
        if (hour == 24 && minute == 0 && second == 0 && nanos == 0) {
            return new ParsedDateTime(date.plusDays(1).atStartOfDay(), signed, isExact);
        }
        return second == 60
                ? new ParsedDateTime(date.atTime(LocalTime.of(hour, minute, 59, LAST_NANO)), signed, false)
                : new ParsedDateTime(date.atTime(LocalTime.of(hour, minute, second, nanos)), signed, isExact);
    }

    private static int number(Matcher parts, int group) {
        return parts.start(group) < 0 ? 0 : Integer.parseInt(parts.group(group));
    }

    /** The moment {@code count} units after the start of 1970. */
    static ParsedDateTime ofEpoch(BigDecimal count, ChronoUnit unit) {
        BigDecimal seconds =
                count.multiply(BigDecimal.valueOf(unit.getDuration().toNanos(), NANO_DIGITS));
        if (Numbers.integerDigits(seconds) > MAX_SECOND_DIGITS) {
            return new ParsedDateTime(count.signum() < 0 ? LocalDateTime.MIN : LocalDateTime.MAX, 0, false);
        }
        BigDecimal rounded = Numbers.round(seconds, NANO_DIGITS, RoundingMode.FLOOR);
        BigDecimal whole = rounded.setScale(0, RoundingMode.FLOOR);
        int nanos = rounded.subtract(whole).unscaledValue().intValue();
        return new ParsedDateTime(
                LocalDateTime.ofEpochSecond(whole.longValue(), nanos, ZoneOffset.UTC),
                0,
                rounded.compareTo(seconds) == 0);
    }
}
