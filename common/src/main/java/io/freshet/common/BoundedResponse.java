// SPDX-License-Identifier: Apache-2.0
package io.freshet.common;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Serializes a response that grows with the cluster and is not streamed, and stops as soon as it exceeds a limit. */
public final class BoundedResponse {
    /** The limit of any such response. Serializing it needs twice its size. */
    public static final int MAX_BYTES =
            (int) Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Writes a response, preferably in blocks. */
    @FunctionalInterface
    public interface Serializer {
        void writeTo(OutputStream out) throws IOException;
    }

    private BoundedResponse() {}

    /** @throws FreshetException INVALID if the response exceeds {@code maxBytes}; INTERNAL if the serializer fails */
    public static byte[] serialize(int maxBytes, Serializer serializer) {
        Blocks out = new Blocks(maxBytes);
        try {
            serializer.writeTo(out);
        } catch (IOException e) {
            throw out.sizeBytes > maxBytes
                    ? new FreshetException(
                            ErrorKind.INVALID,
                            "The response exceeds the limit of " + maxBytes
                                    + " bytes; request a smaller page if the endpoint has pages, or increase the broker's heap",
                            e)
                    : new FreshetException(ErrorKind.INTERNAL, "Failed to serialize a response", e);
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) out.sizeBytes);
        out.blocks.forEach(bytes::put);
        return bytes.array();
    }

    private static final class Blocks extends OutputStream {
        private final int maxBytes;
        private final List<byte[]> blocks = new ArrayList<>();
        private long sizeBytes;

        Blocks(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int position, int length) throws IOException {
            sizeBytes += length;
            if (sizeBytes > maxBytes) {
                throw new IOException("The response is too large");
            }
            blocks.add(Arrays.copyOfRange(bytes, position, position + length));
        }
    }
}
