// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/1.1 request or response, whose body is the next {@code length} bytes of {@code body}, including any chunk framing. */
record HttpMessage(String start, List<String> headers, InputStream body, long length) {
    static final int BUFFER_BYTES = 64 << 10;

    /** Reads the start line and the headers. */
    static HttpMessage readHead(InputStream in) throws IOException {
        String start = line(in);
        List<String> headers = new ArrayList<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            headers.add(line);
        }
        return new HttpMessage(start, headers, in, 0);
    }

    static HttpMessage error(int status, String code) {
        byte[] xml = encode("<Error><Code>" + code + "</Code><Message>" + code + "</Message></Error>");
        List<String> headers = List.of("Content-Type: application/xml", "Content-Length: " + xml.length);
        return new HttpMessage("HTTP/1.1 " + status + " " + code, headers, new ByteArrayInputStream(xml), xml.length);
    }

    /** Adds the body that the headers declare. Only a chunked body is read into memory. */
    HttpMessage withBody() throws IOException {
        if (!header("transfer-encoding").equalsIgnoreCase("chunked")) {
            return withLength(Long.parseLong("0" + header("content-length")));
        }
        ByteArrayOutputStream chunks = new ByteArrayOutputStream();
        String line = line(body);
        for (; chunkSize(line) > 0; line = line(body)) {
            chunks.write(encode(line + "\r\n"));
            chunks.write(body.readNBytes(chunkSize(line) + 2));
        }
        for (; !line.isEmpty(); line = line(body)) {
            chunks.write(encode(line + "\r\n")); // the last chunk and the trailers
        }
        chunks.write(encode("\r\n"));
        return withBody(chunks.toByteArray());
    }

    HttpMessage withBody(byte[] bytes) {
        return new HttpMessage(start, headers, new ByteArrayInputStream(bytes), bytes.length);
    }

    HttpMessage withLength(long bytes) {
        return new HttpMessage(start, headers, body, bytes);
    }

    String method() {
        return start.split(" ", 3)[0];
    }

    String target() {
        return start.split(" ", 3)[1];
    }

    int status() {
        return Integer.parseInt(start.split(" ", 3)[1]);
    }

    /** The value of a header, or an empty string. */
    String header(String name) {
        for (String line : headers) {
            if (hasName(line, name)) {
                return line.substring(name.length() + 1).strip();
            }
        }
        return "";
    }

    boolean removeHeader(String name) {
        return headers.removeIf(line -> hasName(line, name));
    }

    private static boolean hasName(String line, String name) {
        return line.indexOf(':') == name.length() && line.regionMatches(true, 0, name, 0, name.length());
    }

    /** The length without the {@code aws-chunked} encoding. */
    long decodedLength() {
        String decoded = header("x-amz-decoded-content-length");
        return decoded.isEmpty() ? length : Long.parseLong(decoded);
    }

    void writeTo(OutputStream out, byte[] buffer) throws IOException {
        out.write(encode(start + "\r\n"));
        for (String line : headers) {
            out.write(encode(line + "\r\n"));
        }
        out.write(encode("\r\n"));
        copyBody(length, out, buffer);
        out.flush();
    }

    void copyBody(long bytes, OutputStream out, byte[] buffer) throws IOException {
        for (long left = bytes; left > 0; ) {
            int count = body.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                throw new EOFException("The connection ended within a body");
            }
            out.write(buffer, 0, count);
            left -= count;
        }
    }

    static int chunkSize(String line) {
        return Integer.parseInt(line.split(";", 2)[0].strip(), 16);
    }

    static String line(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("The connection ended");
            }
            text.append((char) next);
        }
        return text.toString().stripTrailing();
    }

    static byte[] encode(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
