// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The start line and headers of a request or response. Header names are lowercase. */
record HttpHead(String start, Map<String, String> fields) {
    /** Null when the connection ends before it. */
    static @Nullable HttpHead read(InputStream in) throws IOException {
        String start = line(in);
        if (start == null || start.isEmpty()) {
            return null;
        }
        Map<String, String> fields = new LinkedHashMap<>();
        String line;
        while ((line = line(in)) != null && !line.isEmpty()) {
            int colon = line.indexOf(':');
            fields.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        return new HttpHead(start, fields);
    }

    static HttpHead require(InputStream in) throws IOException {
        HttpHead head = read(in);
        if (head == null) {
            throw new EOFException("The S3 server closed the connection without an answer");
        }
        return head;
    }

    /** A line within a body, which must not end here. */
    static String bodyLine(InputStream in) throws IOException {
        String line = line(in);
        if (line == null) {
            throw new EOFException("The connection ended within a body");
        }
        return line;
    }

    static @Nullable String line(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        int next;
        while ((next = in.read()) >= 0) {
            if (next == '\n') {
                return text.toString();
            }
            if (next != '\r') {
                text.append((char) next);
            }
        }
        return text.isEmpty() ? null : text.toString();
    }

    void write(OutputStream out) throws IOException {
        StringBuilder text = new StringBuilder(start).append("\r\n");
        fields.forEach(
                (name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
        out.write(text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }

    boolean isChunked() {
        return "chunked".equalsIgnoreCase(fields.get("transfer-encoding"));
    }

    long length() {
        return Long.parseLong(fields.getOrDefault("content-length", "0"));
    }
}
