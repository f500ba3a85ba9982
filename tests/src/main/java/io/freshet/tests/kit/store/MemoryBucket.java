// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import io.freshet.tests.kit.store.StoreRequest.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The S3 requests that a broker sends, on objects in direct memory. It verifies neither signatures nor checksums, and does not escape
 * keys, so it is only for benchmarks. Thread-safe.
 */
final class MemoryBucket implements Backend.Connection {
    private static final String NONCE = "x-amz-meta-freshet-nonce";
    private static final int SLAB_BYTES = 256 << 20;
    private static final Pattern KEY = Pattern.compile("<Key>([^<]*)</Key>");

    private final Queue<ByteBuffer> slabs = new ArrayDeque<>();
    private final NavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final Map<String, Upload> uploads = new ConcurrentHashMap<>();

    /** The parts of an upload are not copied, because the store shares the cores with the servers that are measured. */
    private record Stored(ByteBuf bytes, String nonce, Instant modified) {}

    private record Upload(String nonce, NavigableMap<Integer, ByteBuffer> parts) {}

    /** The first use of memory costs more CPU than the rest of a request. */
    MemoryBucket(long reservedBytes) {
        for (long bytes = 0; bytes < reservedBytes; bytes += SLAB_BYTES) {
            slabs.add(ByteBuffer.allocateDirect(SLAB_BYTES));
        }
    }

    private synchronized @Nullable ByteBuffer takeReserved(int sizeBytes) {
        while (!slabs.isEmpty() && sizeBytes <= SLAB_BYTES) {
            ByteBuffer slab = slabs.element();
            if (slab.remaining() >= sizeBytes) {
                slab.position(slab.position() + sizeBytes);
                return slab.slice(slab.position() - sizeBytes, sizeBytes);
            }
            slabs.remove();
        }
        return null;
    }

    @Override
    public HttpMessage exchange(HttpMessage request, byte[] buffer) throws IOException {
        ByteBuffer body = readBody(request, buffer);
        Kind kind =
                StoreRequest.of(request.method(), request.target(), new byte[0]).kind();
        URI target = URI.create(request.target());
        String[] path = target.getPath().split("/", 3);
        String key = path.length < 3 ? "" : path[2];
        Map<String, String> query = query(target);
        String nonce = request.header(NONCE);
        String uploadId = query.getOrDefault("uploadId", "");
        return switch (kind) {
            case PUT ->
                put(
                        key,
                        new Stored(Unpooled.wrappedBuffer(body), nonce, Instant.now()),
                        !request.header("if-none-match").isEmpty());
            case GET, HEAD -> get(key, request.header("range"));
            case LIST -> list(query);
            case BEGIN -> begin(nonce);
            case PART -> part(uploadId, Integer.parseInt(query.getOrDefault("partNumber", "")), body);
            case COMPLETE -> complete(uploadId, key);
            case DELETE -> delete(uploadId, key, body);
        };
    }

    /** Removes the SDK's {@code aws-chunked} encoding, if any. */
    private ByteBuffer readBody(HttpMessage request, byte[] buffer) throws IOException {
        int sizeBytes = Math.toIntExact(request.decodedLength());
        ByteBuffer body =
                Objects.requireNonNullElseGet(takeReserved(sizeBytes), () -> ByteBuffer.allocateDirect(sizeBytes));
        OutputStream out = new ByteBufOutputStream(Unpooled.wrappedBuffer(body).clear());
        if (request.decodedLength() == request.length()) {
            request.copyBody(request.length(), out, buffer);
            return body;
        }
        int size;
        while ((size = HttpMessage.chunkSize(HttpMessage.line(request.body()))) > 0) {
            request.copyBody(size, out, buffer);
            HttpMessage.line(request.body());
        }
        while (!HttpMessage.line(request.body()).isEmpty()) {
            // A trailer.
        }
        return body;
    }

    private static HttpMessage response(int status, String text) {
        return response(status, Map.of("etag", "\"0\""), Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    private static HttpMessage response(int status, Map<String, String> fields, ByteBuf body) {
        List<String> headers = new ArrayList<>(List.of("content-length: " + body.readableBytes()));
        fields.forEach((name, value) -> headers.add(name + ": " + value));
        InputStream content = new ByteBufInputStream(body);
        return new HttpMessage("HTTP/1.1 " + status + " S3", headers, content, body.readableBytes());
    }

    private static Map<String, String> query(URI target) {
        Map<String, String> values = new HashMap<>();
        for (String pair : Objects.toString(target.getRawQuery(), "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            values.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return values;
    }

    private HttpMessage put(String key, Stored object, boolean ifAbsent) {
        if (!ifAbsent) {
            objects.put(key, object);
        } else if (objects.putIfAbsent(key, object) != null) {
            return HttpMessage.error(412, "PreconditionFailed");
        }
        return response(200, "");
    }

    private HttpMessage get(String key, String range) {
        Stored object = objects.get(key);
        if (object == null) {
            return HttpMessage.error(404, "NoSuchKey");
        }
        Map<String, String> fields = new HashMap<>();
        fields.put(NONCE, object.nonce);
        fields.put(
                "last-modified", DateTimeFormatter.RFC_1123_DATE_TIME.format(object.modified.atZone(ZoneOffset.UTC)));
        if (range.isEmpty()) {
            return response(200, fields, object.bytes.duplicate());
        }
        int size = object.bytes.readableBytes();
        String[] bounds = range.substring("bytes=".length()).split("-", 2);
        boolean isSuffix = bounds[0].isEmpty();
        int start = isSuffix ? Math.max(0, size - Integer.parseInt(bounds[1])) : Integer.parseInt(bounds[0]);
        int end = isSuffix || bounds[1].isEmpty() ? size : Math.min(size, Integer.parseInt(bounds[1]) + 1);
        if (start >= end) {
            return HttpMessage.error(416, "InvalidRange");
        }
        fields.put("content-range", "bytes " + start + "-" + (end - 1) + "/" + size);
        return response(206, fields, object.bytes.slice(start, end - start));
    }

    private HttpMessage list(Map<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        String after = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
        int maxKeys = Integer.parseInt(query.getOrDefault("max-keys", "1000"));
        List<Map.Entry<String, Stored>> found = objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
                .filter(entry -> entry.getKey().compareTo(after) > 0)
                .limit(maxKeys + 1L)
                .toList();
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        xml.append(element("IsTruncated", found.size() > maxKeys));
        if (found.size() > maxKeys) {
            xml.append(element("NextContinuationToken", found.get(maxKeys - 1).getKey()));
        }
        found.stream()
                .limit(maxKeys)
                .forEach(entry -> xml.append(element(
                        "Contents",
                        element("Key", entry.getKey())
                                + element("Size", entry.getValue().bytes.readableBytes())
                                + element("LastModified", entry.getValue().modified))));
        return response(200, xml.append("</ListBucketResult>").toString());
    }

    private HttpMessage begin(String nonce) {
        String id = UUID.randomUUID().toString();
        uploads.put(id, new Upload(nonce, new ConcurrentSkipListMap<>()));
        return response(200, element("InitiateMultipartUploadResult", element("UploadId", id)));
    }

    private HttpMessage part(String uploadId, int number, ByteBuffer body) {
        Upload upload = uploads.get(uploadId);
        if (upload == null) {
            return HttpMessage.error(404, "NoSuchUpload");
        }
        upload.parts.put(number, body);
        return response(200, "");
    }

    private HttpMessage complete(String uploadId, String key) {
        Upload upload = uploads.remove(uploadId);
        if (upload == null) {
            return HttpMessage.error(404, "NoSuchUpload");
        }
        ByteBuf whole = Unpooled.wrappedUnmodifiableBuffer(
                upload.parts.values().stream().map(Unpooled::wrappedBuffer).toArray(ByteBuf[]::new));
        objects.put(key, new Stored(whole, upload.nonce, Instant.now()));
        return response(200, element("CompleteMultipartUploadResult", element("Key", key)));
    }

    private HttpMessage delete(String uploadId, String key, ByteBuffer body) {
        if (key.isEmpty()) {
            KEY.matcher(StandardCharsets.UTF_8.decode(body.duplicate()))
                    .results()
                    .forEach(match -> objects.remove(match.group(1)));
            return response(
                    200,
                    Map.of("content-type", "application/xml"),
                    Unpooled.copiedBuffer(element("DeleteResult", ""), StandardCharsets.UTF_8));
        }
        if (uploadId.isEmpty()) {
            objects.remove(key);
        } else {
            uploads.remove(uploadId);
        }
        return response(204, "");
    }

    private static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }
}
