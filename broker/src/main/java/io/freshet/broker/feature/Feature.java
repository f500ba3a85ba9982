// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

/**
 * A capability that is built on a broker and lives in its own module. The server creates it from a {@link FeatureContext} after the broker's
 * partitions are open, and before it accepts clients or applies retention. What the feature registers at that time, including its metadata
 * listeners, is therefore in effect for the first request and the first retention check.
 */
public interface Feature extends AutoCloseable {
    /** Called once, when the broker accepts clients. Work that uses a Kafka client of this cluster begins here. Must not block. */
    default void onServing(BrokerStatus status) {}

    /** Called once, while the broker still accepts clients, or without {@link #onServing} if the start fails. */
    @Override
    void close();
}
