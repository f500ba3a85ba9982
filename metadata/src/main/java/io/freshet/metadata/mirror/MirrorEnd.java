// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.metadata.MetadataFormat.Voter;
import java.util.List;

/**
 * The end of a cluster's metadata mirror.
 *
 * @param offset the end offset of the last segment
 * @param voters the voters that were recorded last; empty if the quorum has never had more than one
 */
public record MirrorEnd(long offset, List<Voter> voters) {
    /** Blocks on the store. */
    public static MirrorEnd read(MirrorStore store, String clusterId) {
        long offset = MirrorReader.position(store, clusterId).endOffset();
        String voters = store.await("reading the voters", MirrorVoters.read(store, clusterId));
        return new MirrorEnd(offset, voters.isEmpty() ? List.of() : Voter.parseAddresses(voters));
    }
}
