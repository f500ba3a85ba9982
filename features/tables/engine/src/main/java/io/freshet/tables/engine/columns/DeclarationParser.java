// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.FreshetException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Parses the value of {@code table.column.types}. Errors are INVALID, and their messages continue a sentence. */
final class DeclarationParser {
    private static final int MAX_LENGTH = 65_536;
    private static final String QUOTES = "\"'`";
    private static final Pattern DECIMAL = Pattern.compile("(?:decimal|numeric)\\((\\d{1,3})(?:,(\\d{1,3}))?\\)");
    private static final Pattern TIME = Pattern.compile("(date|time|timestamp|timestamptz)(?:\\((\\w*)\\))?");
    private static final String HELP = "; the types are boolean, int, long, float, double, decimal(P,S), string, json,"
            + " variant, binary, uuid, date, time, timestamp, timestamptz, list<TYPE> and map<TYPE,TYPE>";

    private DeclarationParser() {}

    /** @param type null for {@code FIELD:none} */
    record Declaration(String path, @Nullable DeclaredType type, String text) {}

    static void parse(String text, Consumer<Declaration> declare) {
        if (text.length() > MAX_LENGTH) {
            throw RecordErrors.because("it has more than " + MAX_LENGTH + " characters");
        }
        for (String entry : split(unwrapped(text))) {
            int colon = entry.lastIndexOf(':');
            String path = colon < 0 ? "" : unquoted(entry.substring(0, colon).strip());
            if (path.isEmpty()) {
                throw RecordErrors.because(
                        "'" + entry + "' is not of the form FIELD:TYPE, such as price:decimal(18,2)");
            }
            if (path.equals(ColumnNames.KAFKA) || path.startsWith(ColumnNames.KAFKA + ".")) {
                throw RecordErrors.because("the types in " + ColumnNames.KAFKA + " cannot be changed");
            }
            String type = unquoted(entry.substring(colon + 1).strip());
            String name = type.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
            declare.accept(
                    new Declaration(path, name.equals(DeclaredTypes.NO_DECLARATIONS) ? null : type(name, 1), entry));
        }
    }

    /** Users carry the brackets of kafka-configs.sh and the quotes of a shell over to other tools. */
    private static String unwrapped(String text) {
        String inner = unquoted(text.strip());
        return inner.startsWith("[") && inner.endsWith("]") ? inner.substring(1, inner.length() - 1) : inner;
    }

    private static String unquoted(String text) {
        boolean isQuoted = text.length() >= 2
                && QUOTES.indexOf(text.charAt(0)) >= 0
                && text.indexOf(text.charAt(0), 1) == text.length() - 1;
        return isQuoted ? text.substring(1, text.length() - 1) : text;
    }

    /** Splits at the commas that are outside brackets and quotes, and drops blank parts. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        int quoteEnd = -1;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (i <= quoteEnd) {
                continue;
            }
            if (QUOTES.indexOf(c) >= 0) {
                quoteEnd = text.indexOf(c, i + 1);
            } else if (c == '(' || c == '<') {
                depth++;
            } else if (c == ')' || c == '>') {
                depth--;
            } else if (c == ',' && depth == 0) {
                parts.add(text.substring(start, i).strip());
                start = i + 1;
            }
        }
        if (depth != 0) {
            throw RecordErrors.because("its brackets are not balanced");
        }
        parts.add(text.substring(start).strip());
        parts.removeIf(String::isEmpty);
        return parts;
    }

    private static DeclaredType type(String text, int depth) {
        if (depth > ColumnLimits.MAX_DEPTH) {
            throw RecordErrors.because("a type is nested more than " + ColumnLimits.MAX_DEPTH + " levels deep");
        }
        int open = text.indexOf('<');
        if (open >= 0 && text.endsWith(">")) {
            return nested(text, text.substring(0, open), split(text.substring(open + 1, text.length() - 1)), depth);
        }
        Matcher time = TIME.matcher(text);
        if (time.matches()) {
            return new DeclaredType(Types.fromPrimitiveString(time.group(1)), false, unit(time.group(2)));
        }
        return new DeclaredType(simple(text), text.equals("json"), null);
    }

    private static DeclaredType nested(String text, String kind, List<String> parts, int depth) {
        boolean isList = (kind.equals("list") || kind.equals("array")) && parts.size() == 1;
        if (!isList && !(kind.equals("map") && parts.size() == 2)) {
            throw unknown(text);
        }
        DeclaredType inner = type(parts.get(parts.size() - 1), depth + 1);
        if (!isList && !List.of("string", "int", "long", "uuid").contains(parts.get(0))) {
            throw RecordErrors.because("the keys of '" + text + "' must have the type string, int, long or uuid");
        }
        Type type = isList
                ? Types.ListType.ofOptional(0, inner.type())
                : Types.MapType.ofOptional(0, 0, simple(parts.get(0)), inner.type());
        return new DeclaredType(type, inner.isJson(), inner.unit());
    }

    private static Type simple(String text) {
        return switch (text) {
            case "boolean", "bool" -> Types.BooleanType.get();
            case "int", "integer" -> Types.IntegerType.get();
            case "long", "bigint" -> Types.LongType.get();
            case "float", "real" -> Types.FloatType.get();
            case "double" -> Types.DoubleType.get();
            case "string", "text", "varchar", "json" -> Types.StringType.get();
            case "binary", "bytes" -> Types.BinaryType.get();
            case "variant" -> Types.VariantType.get();
            case "uuid" -> Types.UUIDType.get();
            default -> decimal(text);
        };
    }

    private static Type decimal(String text) {
        Matcher decimal = DECIMAL.matcher(text);
        if (!decimal.matches()) {
            throw unknown(text);
        }
        int precision = Integer.parseInt(decimal.group(1));
        int scale = decimal.group(2) == null ? 0 : Integer.parseInt(decimal.group(2));
        if (precision < 1 || precision > Widening.MAX_DECIMAL_DIGITS || scale > precision) {
            throw RecordErrors.because("'" + text + "' needs a precision from 1 to " + Widening.MAX_DECIMAL_DIGITS
                    + " and a scale that does not exceed it");
        }
        return Types.DecimalType.of(precision, scale);
    }

    private static @Nullable ChronoUnit unit(@Nullable String text) {
        if (text == null) {
            return null;
        }
        return switch (text) {
            case "days" -> ChronoUnit.DAYS;
            case "s", "seconds" -> ChronoUnit.SECONDS;
            case "ms", "millis" -> ChronoUnit.MILLIS;
            case "us", "micros" -> ChronoUnit.MICROS;
            case "ns", "nanos" -> ChronoUnit.NANOS;
            default -> throw RecordErrors.because("'" + text + "' is not a unit; use days, s, ms, us or ns");
        };
    }

    private static FreshetException unknown(String text) {
        return RecordErrors.because("'" + text + "' is not a type" + HELP);
    }
}
