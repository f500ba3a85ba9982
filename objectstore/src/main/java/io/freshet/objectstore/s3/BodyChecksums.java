// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.metrics.RequestMeter;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the checksum for request bodies: CRC32C, which is very cheap, or Content-MD5 once the store has rejected AWS's checksum headers.
 * Thread-safe.
 */
final class BodyChecksums {
    private static final Logger LOG = LoggerFactory.getLogger(BodyChecksums.class);

    private final S3Settings settings;
    private final RequestMeter meter;
    private volatile boolean isMd5;

    BodyChecksums(S3Settings settings, RequestMeter meter) {
        this.settings = settings;
        this.meter = meter;
    }

    /** Sends a request with a checksum of one kind or the other. */
    @FunctionalInterface
    interface Request<T> {
        CompletableFuture<T> send(boolean isMd5);
    }

    /**
     * Sends {@code request}. If it may have been rejected only for its checksum, retries once and returns the second result.
     *
     * @param op the operation under which the request is counted
     */
    <T> CompletableFuture<T> send(String op, Request<T> request) {
        if (isMd5) {
            return request.send(true);
        }
        return request.send(false)
                .handle((response, error) -> {
                    if (error == null) {
                        return CompletableFuture.completedFuture(response);
                    }
                    if (!S3Errors.mayRejectChecksum(error)) {
                        return CompletableFuture.<T>failedFuture(error);
                    }
                    meter.countFurther(op);
                    return request.send(true).thenApply(second -> learnt(second, error));
                })
                .thenCompose(outcome -> outcome);
    }

    private <T> T learnt(T response, Throwable rejection) {
        if (!isMd5) {
            isMd5 = true;
            LOG.info(
                    "{} rejects AWS checksums; using Content-MD5 to protect writes instead: {}",
                    settings.describe(),
                    FreshetException.unwrap(rejection).getMessage());
        }
        return response;
    }
}
