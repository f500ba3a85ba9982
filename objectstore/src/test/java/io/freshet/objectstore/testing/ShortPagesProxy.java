// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.testing;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Serves the listings of an {@link S3Server} like a bucket with many delete markers: each page has at most three keys, and an empty,
 * truncated page precedes it. It serves no other requests.
 */
public final class ShortPagesProxy implements AutoCloseable {
    /** How the proxy departs from ListObjectsV2. */
    public enum Defect {
        NONE,
        /** Short pages have no continuation token, and there are no empty pages. */
        NO_TOKEN,
        /** Every page is empty and has no continuation token. */
        EMPTY_WITHOUT_TOKEN,
        /** Every page is empty and has the same continuation token. */
        REPEATED_TOKEN,
        /** Every third request is throttled. */
        THROTTLING
    }

    private static final int KEYS_PER_PAGE = 3;
    private static final String EMPTY = "empty:";
    private static final String KEYS = "keys:";

    private final S3AsyncClient upstream;
    private final LoopbackServer server;
    private final Defect defect;
    private final AtomicInteger requests = new AtomicInteger();

    public ShortPagesProxy(S3AsyncClient upstream, Defect defect) throws IOException {
        this.defect = defect;
        this.upstream = upstream;
        server = new LoopbackServer(this::respond);
    }

    /** A plain client of the AWS SDK. Closing the last one takes two seconds, so tests share theirs. */
    public static S3AsyncClient client(URI endpoint) {
        return S3AsyncClient.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(S3Server.ACCESS_KEY, S3Server.SECRET_KEY)))
                .build();
    }

    public URI endpoint() {
        return URI.create(server.url());
    }

    public int requests() {
        return requests.get();
    }

    private LoopbackServer.Response respond(LoopbackServer.Request request) {
        boolean isThrottled = requests.incrementAndGet() % 3 == 0 && defect == Defect.THROTTLING;
        String body = isThrottled ? "<Error><Code>SlowDown</Code></Error>" : list(request);
        return LoopbackServer.Response.of(isThrottled ? 503 : 200, Map.of(), body);
    }

    private String list(LoopbackServer.Request request) {
        if (defect == Defect.EMPTY_WITHOUT_TOKEN || defect == Defect.REPEATED_TOKEN) {
            return page(List.of(), true, defect == Defect.REPEATED_TOKEN ? "same" : "");
        }
        Map<String, String> query = request.query();
        String token = query.getOrDefault("continuation-token", EMPTY + query.getOrDefault("start-after", ""));
        String after = token.substring(token.indexOf(':') + 1);
        if (token.startsWith(EMPTY) && defect != Defect.NO_TOKEN) {
            return page(List.of(), true, KEYS + after);
        }
        ListObjectsV2Response response = upstream.listObjectsV2(r -> r.bucket(
                                request.path().replace("/", ""))
                        .prefix(query.get("prefix"))
                        .startAfter(after.isEmpty() ? null : after)
                        .maxKeys(Math.min(KEYS_PER_PAGE, Integer.parseInt(query.getOrDefault("max-keys", "1000")))))
                .join();
        List<S3Object> objects = response.contents();
        boolean hasToken = response.isTruncated() && defect != Defect.NO_TOKEN;
        return page(
                objects,
                response.isTruncated(),
                hasToken ? EMPTY + objects.get(objects.size() - 1).key() : "");
    }

    private static String page(List<S3Object> objects, boolean isTruncated, String token) {
        return "<ListBucketResult><IsTruncated>" + isTruncated + "</IsTruncated>"
                + objects.stream()
                        .map(o -> "<Contents><Key>" + o.key() + "</Key><Size>" + o.size() + "</Size></Contents>")
                        .collect(Collectors.joining())
                + (token.isEmpty() ? "" : "<NextContinuationToken>" + token + "</NextContinuationToken>")
                + "</ListBucketResult>";
    }

    @Override
    public void close() {
        server.close();
    }
}
