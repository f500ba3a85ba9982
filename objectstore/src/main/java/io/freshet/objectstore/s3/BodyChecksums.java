// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.metrics.RequestMeter;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * By what the store verifies the bodies that it gets: CRC32C, which costs next to nothing, or Content-MD5 if it refuses AWS's checksum
 * headers. The first refusal tells. Safe for use by many threads.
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
     * Sends {@code request}, and once more if only its checksum may have been refused; then the second answer counts.
     *
     * @param op as requests are counted
     */
    <T> CompletableFuture<T> send(String op, Request<T> request) {
        if (isMd5) {
            return request.send(true);
        }
        return request.send(false)
                .handle((answer, error) -> {
                    if (error == null) {
                        return CompletableFuture.completedFuture(answer);
                    }
                    if (!S3Errors.mayRefuseChecksum(error)) {
                        return CompletableFuture.<T>failedFuture(error);
                    }
                    meter.countFurther(op);
                    return request.send(true).thenApply(second -> learnt(second, error));
                })
                .thenCompose(outcome -> outcome);
    }

    private <T> T learnt(T answer, Throwable refusal) {
        if (!isMd5) {
            isMd5 = true;
            LOG.info(
                    "{} rejects AWS checksums; using Content-MD5 to protect writes instead: {}",
                    settings.describe(),
                    FreshetException.unwrap(refusal).getMessage());
        }
        return answer;
    }
}
