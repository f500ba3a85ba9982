// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tracks when the bucket last confirmed that no other process has taken over the mirror. A node cannot detect locally that it was restored
 * elsewhere, so without this confirmation a broker would keep acknowledging records that no other node knows about. A confirmation is
 * requested only on demand and is valid for a limited time. Confined to the metadata thread, except for {@link #isSure}.
 */
final class MirrorOwnership {
    private final Clock clock;
    private final long validNs;
    private final Runnable request;
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private volatile OptionalLong confirmedAtNs = OptionalLong.empty();
    private boolean isRequestInFlight;
    private long requestedAtNs;

    /**
     * @param validMs how long a confirmation is valid; it is renewed after half of that time
     * @param request asks the bucket, which ends with a call of {@link #confirmed} or {@link #confirmationFailed}
     */
    MirrorOwnership(Clock clock, long validMs, Runnable request) {
        this.clock = clock;
        this.validNs = TimeUnit.MILLISECONDS.toNanos(validMs);
        this.request = request;
    }

    /** Completes when there is a sufficiently recent confirmation, usually immediately. Fails if the bucket does not provide one. */
    CompletableFuture<Void> sure() {
        CompletableFuture<Void> sure = new CompletableFuture<>();
        if (isYoungerThan(validNs)) {
            sure.complete(null);
        } else {
            waiting.add(sure);
        }
        if (!isYoungerThan(validNs / 2)) {
            query();
        }
        return sure;
    }

    /** Whether {@link #sure} would complete at once. From any thread. */
    boolean isSure() {
        return isYoungerThan(validNs);
    }

    private boolean isYoungerThan(long ageNs) {
        OptionalLong atNs = confirmedAtNs;
        return atNs.isPresent() && clock.nanoTime() - atNs.getAsLong() < ageNs;
    }

    /** A hung request must not block the broker's lease once the bucket is responding again. */
    private void query() {
        long nowNs = clock.nanoTime();
        if (!isRequestInFlight || nowNs - requestedAtNs >= validNs / 2) {
            isRequestInFlight = true;
            requestedAtNs = nowNs;
            request.run();
        }
    }

    /** The bucket was asked, or written, at {@code instantNs} on the monotonic clock, and the mirror was this node's. */
    void confirmed(long instantNs) {
        isRequestInFlight = false;
        confirmedAtNs = OptionalLong.of(instantNs);
        if (isYoungerThan(validNs)) {
            take().forEach(sure -> sure.complete(null));
        } else if (!waiting.isEmpty()) {
            query();
        }
    }

    /** Called when the bucket did not respond. */
    void confirmationFailed(FreshetException reason) {
        isRequestInFlight = false;
        take().forEach(sure -> sure.completeExceptionally(reason));
    }

    private List<CompletableFuture<Void>> take() {
        List<CompletableFuture<Void>> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }
}
