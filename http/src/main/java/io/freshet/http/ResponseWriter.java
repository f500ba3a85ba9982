// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Set;
import java.util.zip.GZIPOutputStream;

/** Encodes responses, and compresses large ones if the client accepts gzip. */
final class ResponseWriter {
    private static final int MIN_COMPRESSED_BYTES = 1024;
    private static final Set<Integer> WITHOUT_BODY = Set.of(204, 304);

    private ResponseWriter() {}

    static FullHttpResponse continueResponse() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER);
    }

    static FullHttpResponse response(IncomingRequest requested, WebResponse webResponse, boolean isKeptAlive) {
        boolean isCompressed = webResponse.body().length >= MIN_COMPRESSED_BYTES
                && requested
                        .request()
                        .header("Accept-Encoding")
                        .filter(ResponseWriter::takesGzip)
                        .isPresent();
        byte[] body = isCompressed ? gzip(webResponse.body()) : webResponse.body();
        ByteBuf content = requested.isHeadOnly() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(webResponse.status()), content);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, webResponse.type())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff");
        webResponse.headers().forEach((name, value) -> response.headers().set(name, value));
        if (!WITHOUT_BODY.contains(webResponse.status())) {
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        }
        if (isCompressed) {
            response.headers()
                    .set(HttpHeaderNames.CONTENT_ENCODING, "gzip")
                    .set(HttpHeaderNames.VARY, "Accept-Encoding");
        }
        HttpUtil.setKeepAlive(response, isKeptAlive);
        return response;
    }

    private static boolean takesGzip(String encodings) {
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
}
