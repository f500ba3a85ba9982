// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

/** A token bucket that may go into debt, because the size of a response is known only afterwards. Not thread-safe. */
final class RateLimit {
    private static final double BURST_SECONDS = 0.25;

    private long bytesPerSecond;
    private double balanceBytes;
    private long updatedNs;

    /** @param newBytesPerSecond 0 means no limit */
    void update(long newBytesPerSecond, long nowNs) {
        balanceBytes = bytesPerSecond == 0
                ? 0
                : Math.min(balanceBytes + (nowNs - updatedNs) / 1e9 * bytesPerSecond, bytesPerSecond * BURST_SECONDS);
        bytesPerSecond = newBytesPerSecond;
        updatedNs = nowNs;
    }

    boolean isExceeded() {
        return bytesPerSecond > 0 && balanceBytes < 0;
    }

    /** How much of {@code wantedBytes} one request should ask for. */
    int requestBytes(int wantedBytes) {
        return bytesPerSecond == 0 ? wantedBytes : (int) Math.min(wantedBytes, bytesPerSecond * BURST_SECONDS + 1);
    }

    void charge(long bytes) {
        balanceBytes -= bytes;
    }
}
