// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.metrics.RequestMeter;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Lists keys in their order, whatever the store's own is. Directory buckets (S3 Express), told by their names, and some gateways list in
 * another, which the first page out of order tells. There every page takes all requests that it takes to see each key in the folder,
 * of which the least are kept. Safe for use by many threads.
 */
final class OrderedListing {
    private static final Logger LOG = LoggerFactory.getLogger(OrderedListing.class);
    private static final String DIRECTORY_BUCKET = "--x-s3";

    private final S3AsyncClient client;
    private final S3Settings settings;
    private final RequestMeter meter;
    private volatile boolean isUnordered;

    OrderedListing(S3AsyncClient client, S3Settings settings, RequestMeter meter) {
        this.client = client;
        this.settings = settings;
        this.meter = meter;
        this.isUnordered = settings.bucket().endsWith(DIRECTORY_BUCKET);
    }

    /** As {@link StoreDriver#list}, but fails with what the SDK gives. */
    CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        if (isUnordered) {
            return pick(new Wanted(prefix, startAfter, maxKeys), null, new TreeMap<>());
        }
        return client.listObjectsV2(r -> {
                    r.bucket(settings.bucket())
                            .prefix(settings.keyPrefix() + prefix)
                            .maxKeys(maxKeys);
                    if (!startAfter.isEmpty()) {
                        r.startAfter(settings.keyPrefix() + startAfter);
                    }
                })
                .thenCompose(answer -> {
                    List<ObjectStat> objects = statsOf(answer);
                    if (isAscending(startAfter, objects)) {
                        return CompletableFuture.completedFuture(
                                new ListPage(objects, Boolean.TRUE.equals(answer.isTruncated())));
                    }
                    LOG.info(
                            "{} does not list keys in sorted order; each listing needs one request per thousand keys"
                                    + " in a directory",
                            settings.describe());
                    isUnordered = true;
                    meter.countFurther("list");
                    return list(prefix, startAfter, maxKeys);
                });
    }

    private static boolean isAscending(String startAfter, List<ObjectStat> objects) {
        String before = startAfter;
        for (ObjectStat object : objects) {
            if (object.key().compareTo(before) <= 0) {
                return false;
            }
            before = object.key();
        }
        return true;
    }

    private record Wanted(String prefix, String startAfter, int maxKeys) {
        boolean includes(ObjectStat object) {
            return object.key().startsWith(prefix) && object.key().compareTo(startAfter) > 0;
        }
    }

    /** Goes on at {@code token}, or begins; {@code least} has the first keys of those seen, and one more. */
    private CompletableFuture<ListPage> pick(
            Wanted wanted, @Nullable String token, NavigableMap<String, ObjectStat> least) {
        String prefix = settings.keyPrefix() + wanted.prefix;
        String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1); // directory buckets take no other prefix
        return client.listObjectsV2(
                        r -> r.bucket(settings.bucket()).prefix(folder).continuationToken(token))
                .thenCompose(answer -> {
                    for (ObjectStat object : statsOf(answer)) {
                        if (wanted.includes(object)) {
                            least.put(object.key(), object);
                        }
                        if (least.size() > wanted.maxKeys + 1) {
                            least.pollLastEntry();
                        }
                    }
                    if (answer.nextContinuationToken() == null) {
                        return CompletableFuture.completedFuture(
                                StoreDriver.page(List.copyOf(least.values()), wanted.maxKeys));
                    }
                    meter.countFurther("list");
                    return pick(wanted, answer.nextContinuationToken(), least);
                });
    }

    private List<ObjectStat> statsOf(ListObjectsV2Response answer) {
        return answer.contents().stream().map(this::statOf).toList();
    }

    private ObjectStat statOf(S3Object object) {
        String key = object.key().substring(settings.keyPrefix().length());
        return new ObjectStat(key, object.size(), S3Driver.millis(object.lastModified()));
    }
}
