// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.async.SdkPublisher;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads the response to a GET of a suffix range into the caller's buffer, and completes with the size of the object. The length of the
 * body is known only from the response, so a {@link RangeReader} is created then. State is guarded by this object's lock.
 */
final class SuffixReader implements AsyncResponseTransformer<GetObjectResponse, Long> {
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

    private final String name;
    private final ByteBuffer target;
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private @Nullable RangeReader body;
    private boolean isClosed;

    SuffixReader(String name, ByteBuffer target) {
        this.name = name;
        this.target = target;
    }

    /** Returns the buffer to the caller: bytes that arrive later are dropped. */
    synchronized void close() {
        isClosed = true;
        if (body != null) {
            body.close();
        }
    }

    @Override
    public CompletableFuture<Long> prepare() {
        return result;
    }

    @Override
    public void onResponse(GetObjectResponse response) {
        long objectBytes = objectBytes(response.contentRange());
        int count = (int) Math.min(Math.max(0, objectBytes), target.remaining());
        RangeReader reader = new RangeReader(name, target.slice(target.position(), count));
        synchronized (this) {
            body = reader;
            if (isClosed) {
                reader.close();
            }
        }
        reader.onResponse(response);
        reader.prepare().whenComplete((done, error) -> {
            if (objectBytes < 0) {
                result.completeExceptionally(new FreshetException(
                        ErrorKind.INVALID,
                        name + " returned the range '" + response.contentRange()
                                + "', which is not the requested suffix"));
            } else if (error != null) {
                result.completeExceptionally(error);
            } else {
                result.complete(objectBytes);
            }
        });
    }

    /** Returns -1 unless the range is the requested suffix. */
    private long objectBytes(@Nullable String contentRange) {
        Matcher range = CONTENT_RANGE.matcher(String.valueOf(contentRange));
        if (!range.matches()) {
            return -1;
        }
        long objectBytes = Long.parseLong(range.group(3));
        boolean isSuffix = Long.parseLong(range.group(1)) == Math.max(0, objectBytes - target.remaining())
                && Long.parseLong(range.group(2)) == objectBytes - 1;
        return isSuffix ? objectBytes : -1;
    }

    @Override
    public void onStream(SdkPublisher<ByteBuffer> publisher) {
        RangeReader reader;
        synchronized (this) {
            reader = body;
        }
        if (reader == null) {
            throw new IllegalStateException(name + " received a body before its headers");
        }
        reader.onStream(publisher);
    }

    @Override
    public void exceptionOccurred(Throwable error) {
        result.completeExceptionally(error);
    }
}
