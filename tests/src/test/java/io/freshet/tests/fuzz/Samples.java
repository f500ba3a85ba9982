// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Builds inputs from samples and parts. */
public final class Samples {
    private static final String SEPARATOR = "~~~";

    private Samples() {}

    /** The paragraphs of a file in the resource directory {@code fuzz}. */
    static List<String> of(String name) {
        try (InputStream file = Samples.class.getResourceAsStream("/fuzz/" + name + ".txt")) {
            return List.of(text(file.readAllBytes()).split("\n\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param parts bytes, or objects that are written as ASCII text */
    static byte[] join(Object... parts) {
        return Arrays.stream(parts)
                .map(part -> part instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : part.toString())
                .collect(Collectors.joining(SEPARATOR))
                .getBytes(ISO_8859_1);
    }

    static List<byte[]> split(byte[] input) {
        return Arrays.stream(new String(input, ISO_8859_1).split(SEPARATOR, -1))
                .map(part -> part.getBytes(ISO_8859_1))
                .toList();
    }

    /** A record batch with one record. */
    static ByteBuffer batch(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(5, new byte[8]))
                .buffer();
    }

    public static byte[] concatenate(List<ByteBuffer> parts) {
        ByteBuffer whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(whole::put);
        return whole.array();
    }

    static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
