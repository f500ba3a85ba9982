// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.util.Random;

/**
 * How long a store's requests take at least, drawn from a fixed distribution that resembles S3 in one region: a base, a time per
 * MiB, an exponential part, and now and then a slow one. Safe for use by many threads.
 *
 * <table>
 * <tr><th>request</th><th>base ms</th><th>ms per MiB</th><th>exponential, mean ms</th><th>1 of 100 more, ms</th></tr>
 * <tr><td>PUT, part, completion</td><td>25</td><td>6</td><td>15</td><td>300</td></tr>
 * <tr><td>GET, HEAD</td><td>15</td><td>4</td><td>10</td><td>200</td></tr>
 * <tr><td>LIST, DELETE, begin</td><td>25</td><td>0</td><td>15</td><td>300</td></tr>
 * </table>
 *
 * <p>In the model of S3 Express, every request takes 5 ms, 10 ms per MiB, an exponential part with a mean of 2 ms, and 1 ms more
 * across zones. One in 100 takes 100 ms more.
 */
public final class StoreLatency {
    private static final double SLOW_SHARE = 0.01;
    private static final double MIB = 1 << 20;

    private enum Model {
        NONE,
        STANDARD,
        OVERLOADED,
        EXPRESS,
        EXPRESS_ACROSS_ZONES
    }

    private final Model model;
    private final Random random;

    private StoreLatency(Model model, long seed) {
        this.model = model;
        this.random = new Random(seed);
    }

    /** Nothing is added. */
    public static StoreLatency none() {
        return new StoreLatency(Model.NONE, 0);
    }

    /** The distribution above; {@code seed} fixes the sequence of draws. */
    public static StoreLatency likeS3(long seed) {
        return new StoreLatency(Model.STANDARD, seed);
    }

    /** Every request takes 1.2 s. */
    public static StoreLatency overloaded() {
        return new StoreLatency(Model.OVERLOADED, 0);
    }

    public static StoreLatency likeS3Express(long seed, boolean isAcrossZones) {
        return new StoreLatency(isAcrossZones ? Model.EXPRESS_ACROSS_ZONES : Model.EXPRESS, seed);
    }

    /** The latency in milliseconds of a request that sends or receives {@code bytes}. */
    double drawMs(StoreRequest.Kind kind, long bytes) {
        if (model == Model.NONE) {
            return 0;
        } else if (model == Model.OVERLOADED) {
            return 1200;
        }
        double exponential = -Math.log(1 - random.nextDouble());
        boolean isSlow = random.nextDouble() < SLOW_SHARE;
        if (model != Model.STANDARD) {
            return (model == Model.EXPRESS ? 5 : 6) + 10 * bytes / MIB + 2 * exponential + (isSlow ? 100 : 0);
        }
        return switch (kind) {
            case PUT, PART, COMPLETE -> 25 + 6 * bytes / MIB + 15 * exponential + (isSlow ? 300 : 0);
            case GET, HEAD -> 15 + 4 * bytes / MIB + 10 * exponential + (isSlow ? 200 : 0);
            case BEGIN, LIST, DELETE -> 25 + 15 * exponential + (isSlow ? 300 : 0);
        };
    }
}
