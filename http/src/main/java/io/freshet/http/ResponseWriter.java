// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Encodes responses, and compresses large ones if the client accepts gzip. */
final class ResponseWriter {
    private static final int MIN_COMPRESSED_BYTES = 1024;
    private static final int MAX_COMPRESSED_AT_ONCE_BYTES = 256 << 10;
    private static final Set<Integer> WITHOUT_BODY = Set.of(204, 304);

    private ResponseWriter() {}

    static FullHttpResponse continueResponse() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
    }

    /** The body to stream, if any. An array is streamed if compressing it would delay the event loop. */
    static @Nullable StreamedBody streamOf(IncomingRequest requested, WebResponse response) {
        if (requested.isHeadOnly()) {
            return null;
        }
        return isTooLargeToCompress(response) && takesGzip(requested)
                ? new ArrayBody(response.body())
                : response.stream();
    }

    private static boolean isTooLargeToCompress(WebResponse response) {
        return response.body().length > MAX_COMPRESSED_AT_ONCE_BYTES;
    }

    /** Without chunks, the end of the connection marks the end of the body. */
    static HttpResponse headOfStream(IncomingRequest requested, WebResponse webResponse, boolean isKeptAlive) {
        HttpResponse response =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(webResponse.status()));
        setHeaders(response, webResponse, takesGzip(requested), isKeptAlive);
        HttpUtil.setTransferEncodingChunked(response, requested.acceptsChunks());
        return response;
    }

    /** For a response that has no {@link #streamOf stream}. */
    static FullHttpResponse response(IncomingRequest requested, WebResponse webResponse, boolean isKeptAlive) {
        boolean isCompressed = webResponse.body().length >= MIN_COMPRESSED_BYTES
                && !isTooLargeToCompress(webResponse)
                && takesGzip(requested);
        byte[] body = isCompressed ? gzip(webResponse.body()) : webResponse.body();
        ByteBuf content = requested.isHeadOnly() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(webResponse.status()), content);
        setHeaders(response, webResponse, isCompressed, isKeptAlive);
        if (!WITHOUT_BODY.contains(webResponse.status()) && webResponse.stream() == null) {
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        }
        return response;
    }

    private static void setHeaders(
            HttpResponse response, WebResponse webResponse, boolean isCompressed, boolean isKeptAlive) {
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, webResponse.type())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff");
        webResponse.headers().forEach((name, value) -> response.headers().set(name, value));
        if (isCompressed) {
            response.headers()
                    .set(HttpHeaderNames.CONTENT_ENCODING, "gzip")
                    .set(HttpHeaderNames.VARY, "Accept-Encoding");
        }
        HttpUtil.setKeepAlive(response, isKeptAlive);
    }

    static boolean takesGzip(IncomingRequest requested) {
        String encodings = requested.request().header("Accept-Encoding").orElse("");
        return encodings.contains("gzip") && !encodings.replace(" ", "").contains("gzip;q=0");
    }

    private static byte[] gzip(byte[] bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length / 4);
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(bytes);
        } catch (IOException e) {
            throw new IllegalStateException("Failed to compress a response", e);
        }
        return out.toByteArray();
    }

    private static final class ArrayBody implements StreamedBody {
        private final byte[] bytes;
        private int position;

        ArrayBody(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public long retainedBytes() {
            return bytes.length;
        }

        @Override
        public boolean writeNext(OutputStream out) throws IOException {
            int length = Math.min(BodyChunks.CHUNK_BYTES, bytes.length - position);
            out.write(bytes, position, length);
            position += length;
            return position < bytes.length;
        }
    }
}
