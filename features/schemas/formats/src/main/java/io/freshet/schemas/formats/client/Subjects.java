// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.schemas.formats.SchemaErrors;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Subject names, which may be qualified with a context as in {@code :.staging:orders-value}. */
final class Subjects {
    private Subjects() {}

    /** The prefix of a qualified subject, such as {@code :.staging:}; empty for another subject. */
    static String context(String subject) {
        int end = subject.startsWith(":.") ? subject.indexOf(':', 1) : -1;
        return subject.substring(0, end + 1);
    }

    /** The prefix with which a registry lists the subjects of a context such as {@code .staging}. */
    static String prefix(String context) {
        return context.equals(".") ? "" : ":" + context + ":";
    }

    static String withoutContext(String subject) {
        return subject.substring(context(subject).length());
    }

    /** A reference without a context is in the context of the schema that has it. */
    static String inContext(String context, String subject) {
        return context(subject).isEmpty() && !context.equals(":.:") ? context + subject : subject;
    }

    /** For a segment of a path, or the value of a query parameter. */
    static String escape(String subject) {
        if (subject.equals(".") || subject.equals("..")) {
            throw SchemaErrors.because("'.' and '..' are not valid subjects");
        }
        return URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
