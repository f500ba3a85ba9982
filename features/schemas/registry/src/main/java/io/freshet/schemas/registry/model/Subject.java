// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A subject, written {@code :.context:name}, or {@code name} in the default context. With an empty name it stands for the whole context,
 * and in the default context for the whole registry.
 *
 * @param context begins with a period
 */
public record Subject(String context, String name) {
    public static final String DEFAULT_CONTEXT = ".";
    public static final Subject GLOBAL = new Subject(DEFAULT_CONTEXT, "");

    private static final String GLOBAL_CONTEXT = ".__GLOBAL";
    private static final Pattern CONTEXT = Pattern.compile("\\.[\\w.-]{0," + Limits.CONTEXT_LENGTH + "}");

    /** @param context applies if the text has none */
    public static Subject parse(String text, String context) {
        Subject subject = parseScope(text, context);
        if (subject.isWide()) {
            throw invalid(text, "the name is empty");
        }
        return subject;
    }

    /** Also accepts a context without a name. */
    public static Subject parseScope(String text, String context) {
        Subject subject = new Subject(context, text);
        if (text.startsWith(":.")) {
            int end = text.indexOf(':', 1);
            subject = end < 0
                    ? new Subject(parseContext(text.substring(1)), "")
                    : new Subject(parseContext(text.substring(1, end)), text.substring(end + 1));
        }
        if (!isValidName(subject.name)) {
            throw invalid(text, "a name has at most " + Limits.NAME_BYTES + " bytes and no control characters");
        }
        if (subject.name.startsWith(":.") || subject.name.startsWith(":*:")) {
            throw invalid(text, "a name cannot begin with ':.' or ':*:'");
        }
        if (subject.context.equals(GLOBAL_CONTEXT)) {
            if (!subject.isWide()) {
                throw invalid(text, "the context " + GLOBAL_CONTEXT + " cannot contain subjects");
            }
            return GLOBAL;
        }
        return subject;
    }

    /** Accepts {@code name}, {@code .name} and {@code :.name:}. */
    public static String parseContext(String text) {
        String bare = text.length() > 1 && text.startsWith(":") && text.endsWith(":")
                ? text.substring(1, text.length() - 1)
                : text;
        String context = bare.startsWith(".") ? bare : "." + bare;
        if (!CONTEXT.matcher(context).matches()) {
            throw invalid(
                    text, "a context has at most " + Limits.CONTEXT_LENGTH + " letters, digits, '.', '_' and '-'");
        }
        return context;
    }

    public static boolean isValidName(String name) {
        return name.length() <= Limits.NAME_BYTES
                && name.codePoints()
                        .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)
                && name.getBytes(StandardCharsets.UTF_8).length <= Limits.NAME_BYTES;
    }

    private static ApiError invalid(String text, String reason) {
        return ErrorCode.INVALID_SUBJECT.because(
                "The specified subject '" + ApiError.shorten(text, 200) + "' is not valid: " + reason);
    }

    public boolean isWide() {
        return name.isEmpty();
    }

    /** This scope and those from which it inherits, narrowest first. */
    public List<Subject> scopes() {
        return Stream.of(this, new Subject(context, ""), GLOBAL).distinct().toList();
    }

    /** For messages. */
    public String describe() {
        if (isWide()) {
            return equals(GLOBAL) ? "the registry" : "context '" + context + "'";
        }
        return "subject '" + this + "'";
    }

    @Override
    public String toString() {
        return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
    }
}
