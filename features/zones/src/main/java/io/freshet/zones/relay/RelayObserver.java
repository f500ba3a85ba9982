// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

/** Receives events for metrics. Called on any thread. */
public interface RelayObserver {
    RelayObserver NONE = new RelayObserver() {};

    /** What a relay could not do. */
    enum Failure {
        /** The relay could not write an object in time. */
        PUT,
        /** An owner could not read its range in time. */
        GET,
        /** An owner was unreachable, restarted or accepted nothing. */
        OWNER,
        /** The relay's memory for an owner was full. */
        FULL
    }

    default void sentByNetwork(int ownerId, long recordBytes) {}

    default void objectWritten() {}

    default void rangeRead() {}

    default void failed(Failure failure) {}
}
