// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.TextFormat;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the text of a .proto file for Wire's parser, which lacks parts of the grammar and has no limits. Lines keep their numbers.
 * Each character of a string literal in the result is one byte; see {@link #bytes}.
 */
final class ProtobufTokens {
    /** Wire allocates objects for each token, before {@link ProtobufSize} can count the declarations. */
    private static final int MAX_TOKENS = 1 << 20;

    private static final int TYPES_PER_SECTION = 32;
    private static final Set<String> TYPES = Set.of("message", "enum", "service");
    private static final Set<String> LABELS = Set.of("optional", "required", "repeated");
    private static final Pattern OCTAL = Pattern.compile("-?0[0-7]{1,22}");
    private static final Pattern HEXADECIMAL = Pattern.compile("-?0[xX]\\p{XDigit}{1,32}");
    private static final Pattern UNICODE = Pattern.compile(
            "\\\\u([dD][89abAB]\\p{XDigit}{2})\\\\u(\\p{XDigit}{4})|\\\\u(\\p{XDigit}{4})|\\\\U(000\\p{XDigit}{5}|0010\\p{XDigit}{4})");

    private final String text;
    private final StringBuilder out = new StringBuilder();
    private final List<Integer> sectionEnds = new ArrayList<>();
    private int at;
    private int tokens;
    private int depth;
    private int topLevelTypes;
    private @Nullable Edition edition;

    /** The first word of the current statement, and the number of its words so far. */
    private String keyword = "";

    private int words;
    private boolean quotesWords;
    private int extendDepth = -1;
    private boolean extendsWithGroup;

    /** The last character of the previous token. */
    private char previous;

    /** The depth within the outermost braces of an option's value; -1 outside of them. */
    private int valueDepth = -1;

    /** Throws IllegalArgumentException past a limit. */
    ProtobufTokens(String text) {
        this.text = text;
        at = text.startsWith("\uFEFF") ? 1 : 0;
        while (at < text.length()) {
            next();
        }
        sectionEnds.add(out.length());
    }

    /** The value of a string literal that Wire parsed from {@link #prepared}. */
    static ByteString bytes(String literal) {
        return ByteString.copyFrom(literal, StandardCharsets.ISO_8859_1);
    }

    static String string(String literal) {
        return bytes(literal).toStringUtf8();
    }

    String prepared() {
        return out.toString();
    }

    /** Null for proto2 and proto3. */
    @Nullable
    Edition edition() {
        return edition;
    }

    /** Positions in {@link #prepared} between top-level declarations. The last one is its end. */
    List<Integer> sectionEnds() {
        return sectionEnds;
    }

    /** Wire drops a group that is an extension. */
    boolean extendsWithGroup() {
        return extendsWithGroup;
    }

    private void next() {
        int token = nextToken(at);
        if (token > at) {
            blank(token, out);
            return;
        }
        if (++tokens > MAX_TOKENS) {
            throw new IllegalArgumentException(
                    "it has more than " + MAX_TOKENS + " tokens; split it into several files");
        }
        char c = text.charAt(at);
        if (c == '"' || c == '\'') {
            literal(c);
        } else if (isInWord(c)) {
            word();
        } else {
            symbol(c);
        }
        previous = text.charAt(at - 1);
    }

    /** The position after any white space and comments. */
    private int nextToken(int from) {
        int position = from;
        while (true) {
            if (" \t\n\r\f\013".indexOf(charAt(position)) >= 0) {
                position++;
            } else if (text.startsWith("//", position)) {
                int end = text.indexOf('\n', position);
                position = end < 0 ? text.length() : end;
            } else if (text.startsWith("/*", position)) {
                int end = text.indexOf("*/", position + 2);
                if (end < 0) {
                    throw new IllegalArgumentException("it has an unterminated comment");
                }
                position = end + 2;
            } else {
                return position;
            }
        }
    }

    private char charAt(int position) {
        return position < text.length() ? text.charAt(position) : '\0';
    }

    /** Wire needs quadratic time for consecutive comments. */
    private void blank(int end, StringBuilder target) {
        for (; at < end; at++) {
            target.append(text.charAt(at) == '\n' ? '\n' : ' ');
        }
    }

    private void symbol(char c) {
        if (c == '{') {
            extendDepth = keyword.equals("extend") && words == 2 ? depth + 1 : extendDepth;
            valueDepth = previous == '=' ? depth + 1 : valueDepth;
        }
        depth = Math.max(0, depth + ("{[(<".indexOf(c) >= 0 ? 1 : "}])>".indexOf(c) >= 0 ? -1 : 0));
        if (depth > ProtobufSource.MAX_DEPTH) {
            throw new IllegalArgumentException("it is nested more than " + ProtobufSource.MAX_DEPTH + " levels deep");
        }
        extendDepth = depth < extendDepth ? -1 : extendDepth;
        valueDepth = depth < valueDepth ? -1 : valueDepth;
        if (c == ';' || c == '{' || c == '}') {
            keyword = "";
            words = 0;
            quotesWords = false;
        }
        at++;
        if (valueDepth < 0) {
            out.append(c);
        } else if (c == '[' && (isInWord(previous) || previous == ']') && "{<]".indexOf(charAt(nextToken(at))) >= 0) {
            // Wire requires a colon before a list of messages, and braces around each message.
            out.append(":[");
        } else {
            out.append(c == '<' ? '{' : c == '>' ? '}' : c);
        }
    }

    private void word() {
        boolean isNumber = "0123456789-".indexOf(charAt(text.charAt(at) == '.' ? at + 1 : at)) >= 0;
        StringBuilder gaps = new StringBuilder();
        String word = isNumber ? number(gaps) : name(gaps);
        if (word.length() > ProtobufSource.MAX_NAME_LENGTH) {
            throw ProtobufSource.longName();
        }
        keyword = ++words == 1 ? word : keyword;
        if (depth == 0 && words == 1 && TYPES.contains(word) && ++topLevelTypes % TYPES_PER_SECTION == 0) {
            sectionEnds.add(out.length());
        }
        if (words == 2) {
            extendsWithGroup |= depth == extendDepth && LABELS.contains(keyword) && word.equals("group");
            quotesWords = edition != null && keyword.equals("reserved") && !isNumber;
            if (edition != null && isOfEdition2024(keyword + " " + word)) {
                throw new IllegalArgumentException(ProtobufSource.EDITION_2024_KEYWORDS);
            }
        }
        if (quotesWords) {
            out.append('"').append(word).append('"');
        } else if (depth == 0 && words == 1 && word.equals("edition")) {
            // Wire rejects editions. Their grammar is that of proto3, since features are options.
            out.append("syntax ");
        } else if (word.endsWith(".") && charAt(at) == '(') {
            out.append(word, 0, word.length() - 1).append(" .");
        } else {
            out.append(word);
        }
        out.append(gaps);
    }

    /** Reads a qualified name as one word. The white space and comments around its dots move to {@code gaps}. */
    private String name(StringBuilder gaps) {
        StringBuilder name = new StringBuilder(identifier());
        if (precedesType(name.toString())) {
            gaps.append(charAt(at) == '.' ? " " : "");
            return name.toString();
        }
        for (int dot = nextToken(at); charAt(dot) == '.'; dot = nextToken(at)) {
            blank(dot, gaps);
            at++;
            blank(nextToken(at), gaps);
            name.append('.').append(identifier());
        }
        return name.toString();
    }

    private String identifier() {
        int start = at;
        while (isInWord(charAt(at)) && charAt(at) != '.') {
            at++;
        }
        return text.substring(start, at);
    }

    /** Whether the word is a keyword here, so that a dot after it begins a fully qualified name. */
    private boolean precedesType(String word) {
        return words == 0
                ? valueDepth < 0 && (LABELS.contains(word) || word.equals("extend"))
                : keyword.equals("rpc") && word.equals("stream") && charAt(at) != '.';
    }

    /** Reads a number with its sign as one word, and converts an integer to decimal. */
    private String number(StringBuilder gaps) {
        String sign = "";
        if (charAt(at) == '-') {
            sign = "-";
            at++;
            blank(nextToken(at), gaps);
        }
        int start = at;
        while (isInWord(charAt(at)) || isSignOfExponent()) {
            at++;
        }
        String number = sign + text.substring(start, at).replace("+", "");
        if (HEXADECIMAL.matcher(number).matches()) {
            return new BigInteger(sign + number.substring(sign.length() + 2), 16).toString();
        }
        if (OCTAL.matcher(number).matches()) {
            return new BigInteger(number, 8).toString();
        }
        return number.equals("-nan") ? "nan" : number;
    }

    private static boolean isOfEdition2024(String start) {
        return switch (start) {
            case "export message", "export enum", "local message", "local enum", "import option" -> true;
            default -> false;
        };
    }

    private boolean isSignOfExponent() {
        return charAt(at) == '+' && Character.toLowerCase(text.charAt(at - 1)) == 'e';
    }

    private static boolean isInWord(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '.' || c == '-';
    }

    private void literal(char quote) {
        StringBuilder value = new StringBuilder();
        Matcher escape = UNICODE.matcher(text);
        at++;
        while (at < text.length() && text.charAt(at) != quote) {
            if (text.charAt(at) != '\\') {
                value.append(text.charAt(at++));
            } else if (escape.region(at, text.length()).lookingAt()) {
                value.append(TextFormat.escapeBytes(ByteString.copyFromUtf8(character(escape))));
                at = escape.end();
            } else {
                int end = Math.min(at + 2, text.length());
                value.append(text, at, end);
                at = end;
            }
        }
        if (at++ == text.length()) {
            throw new IllegalArgumentException("it has an unterminated string");
        }
        String content = ByteString.copyFromUtf8(value.toString()).toString(StandardCharsets.ISO_8859_1);
        if (depth == 0 && keyword.equals("edition")) {
            edition = switch (content) {
                case "2023" -> Edition.EDITION_2023;
                case "2024" -> Edition.EDITION_2024;
                default -> throw new IllegalArgumentException("its edition is not 2023 or 2024");
            };
            content = "proto3";
        }
        out.append(quote).append(content).append(quote);
    }

    private static String character(Matcher escape) {
        StringBuilder character = new StringBuilder();
        for (int group = 1; group <= escape.groupCount(); group++) {
            if (escape.group(group) != null) {
                character.appendCodePoint(Integer.parseInt(escape.group(group), 16));
            }
        }
        return character.toString();
    }
}
