// SPDX-License-Identifier: Apache-2.0
package io.freshet.common;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads text files as editors save them: in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark, and with any line endings. All
 * failures are INVALID and include the file name and a remedy. Intended for small files; stateless.
 */
public final class TextFiles {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** Words of another alphabet that were saved in its code page; what is written in Latin letters has no such runs. */
    private static final Pattern OTHER_ALPHABET = Pattern.compile("[\\x80-\\x9F]|[\\xA0-\\xFF]{3}");

    private static final Pattern SECRET_KEY = Pattern.compile("password|secret|jaas|credential|\\.key$");

    private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
    private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

    private TextFiles() {}

    /** The text of {@code file}, without a byte-order mark. */
    public static String read(Path file) {
        byte[] bytes = bytes(file);
        try {
            return decode(bytes);
        } catch (CharacterCodingException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    file + " is not valid UTF-8 at line " + badLine(bytes) + "; save the file as UTF-8",
                    e);
        }
    }

    /**
     * The entries of a Java properties file, without spaces around them. A file in none of the Unicode encodings is ISO-8859-1, as
     * this format has it, unless a key or value cannot be meant so.
     */
    public static Map<String, String> readProperties(Path file) {
        byte[] bytes = bytes(file);
        try {
            return parse(file, decode(bytes));
        } catch (CharacterCodingException e) {
            Map<String, String> entries = parse(file, new String(bytes, StandardCharsets.ISO_8859_1));
            entries.forEach((key, value) -> {
                if (OTHER_ALPHABET.matcher(key + "=" + value).find()) {
                    throw new FreshetException(
                            ErrorKind.INVALID,
                            "Cannot determine the encoding of " + file + ": "
                                    + (SECRET_KEY.matcher(key).find()
                                            ? "the value of " + key + " is not valid UTF-8"
                                            : key + " would be read as '" + value + "'")
                                    + ". Save the file as UTF-8",
                            e);
                }
            });
            return entries;
        }
    }

    /** The same for a Kafka client's file. It is never rejected for its encoding, because Kafka's tools read any file as ISO-8859-1. */
    public static Map<String, String> readClientProperties(Path file) {
        byte[] bytes = bytes(file);
        try {
            return parse(file, decode(bytes));
        } catch (CharacterCodingException e) {
            return parse(file, new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new FreshetException(
                    ErrorKind.INVALID, "File " + file.toAbsolutePath().normalize() + " does not exist", e);
        } catch (IOException e) {
            String reason = Files.isDirectory(file) ? "it is a directory" : String.valueOf(e);
            throw new FreshetException(ErrorKind.INVALID, "Cannot read " + file + ": " + reason, e);
        }
    }

    private static Map<String, String> parse(Path file, String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot read " + file + ": " + e.getMessage() + " Escape a backslash by doubling it: \\\\",
                    e);
        }
        Map<String, String> entries = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> entries.put(trim(key), trim(properties.getProperty(key))));
        return entries;
    }

    /** Editors and web pages leave spaces that cannot be seen, also such as {@link String#strip} keeps. */
    private static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u200B' || c == BYTE_ORDER_MARK;
    }

    private static String decode(byte[] bytes) throws CharacterCodingException {
        String text = unicode(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.isEmpty() || text.charAt(0) != BYTE_ORDER_MARK ? text : text.substring(1);
    }

    /** By the mark, or by the zero bytes beside the first character, which is an ASCII one in all formats. */
    private static Charset unicode(byte[] bytes) {
        byte[] head = Arrays.copyOf(bytes, 4);
        int first = ByteBuffer.wrap(head).getInt();
        if (bytes.length >= 4 && head[0] == 0 && head[1] == 0) {
            return UTF_32BE;
        }
        if (bytes.length >= 4 && head[2] == 0 && head[3] == 0) {
            return UTF_32LE;
        }
        if (first >>> 16 == 0xFEFF || (bytes.length >= 2 && head[0] == 0)) {
            return StandardCharsets.UTF_16BE;
        }
        if (first >>> 16 == 0xFFFE || (bytes.length >= 2 && head[1] == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }

    /** The first line, from 1, that is not UTF-8. */
    private static int badLine(byte[] bytes) {
        int line = 1;
        int start = 0;
        for (int i = 0; i <= bytes.length; i++) {
            if (i == bytes.length || bytes[i] == '\n') {
                try {
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, i - start));
                } catch (CharacterCodingException e) {
                    return line;
                }
                start = i + 1;
                line++;
            }
        }
        return line;
    }
}
