// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

/**
 * What this broker does with a client's request for one partition.
 *
 * @param brokerId the owner for {@link Kind#PROXY}, and the broker that the client should use for {@link Kind#REDIRECT}
 */
public record Route(Kind kind, int brokerId) {
    public static final Route LOCAL = new Route(Kind.LOCAL, -1);

    /** The choices. */
    public enum Kind {
        /** The ordinary handler serves the partition, or returns its ordinary error. */
        LOCAL,
        /** This broker serves the partition for its owner. */
        PROXY,
        /** This broker leads the partition, but the client's zone has a proxy for it. */
        REDIRECT
    }
}
