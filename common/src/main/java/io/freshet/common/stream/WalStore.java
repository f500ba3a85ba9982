// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * A store that holds the slots of a WAL.
 *
 * @param uri the address that the WAL's owner used; contains no credentials
 * @param mark the random mark that the store held when the owner began to rely on it. A store with another mark or none has lost its
 *     contents. Empty if the owner has not reached the store yet, or has withdrawn it
 */
public record WalStore(String uri, String mark) {
    private static final String REPLICA_SCHEME = "node://";

    /** Stands for the third store of a replicated WAL in a quorum of two voters. */
    public static final int NO_NODE = -1;

    /** The replica on a voter's disk. */
    public static WalStore replica(int nodeId, String mark) {
        return new WalStore(REPLICA_SCHEME + nodeId, mark);
    }

    public static boolean isReplica(String uri) {
        return uri.startsWith(REPLICA_SCHEME);
    }

    public boolean isReplica() {
        return isReplica(uri);
    }

    /** The voter of a replica. */
    public int nodeId() {
        return Integer.parseInt(uri.substring(REPLICA_SCHEME.length()));
    }

    public boolean isMarked() {
        return !mark.isEmpty();
    }
}
