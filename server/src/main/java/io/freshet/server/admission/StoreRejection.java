// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import java.nio.file.Path;
import java.util.List;

/**
 * The error messages for a store that does not belong to the cluster. They describe both sides and the remedies.
 *
 * @param uri the configured store URI
 * @param store the store's own description
 */
record StoreRejection(String uri, String store) {
    private static final int NAMED_PARTITIONS = 5;

    private static FreshetException rejected(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    private String claim(String clusterId) {
        return "bin/freshet storage claim --bucket '" + uri + "' --cluster-id " + clusterId;
    }

    FreshetException another(String clusterId, String owner, Path directory) {
        return rejected("The object store " + store + " belongs to cluster " + owner + ", but directory " + directory
                + " belongs to cluster " + clusterId
                + ". Two clusters that share an object store destroy each other's objects. Give "
                + "this cluster its own bucket, prefix or directory (" + FreshetKeys.STORAGE_URI
                + "), or correct the metadata directory. If cluster "
                + owner + " no longer exists, transfer ownership of its object store: " + claim(clusterId) + " --from "
                + owner);
    }

    FreshetException oldMirror(String mirrored, String owner) {
        return rejected("The object store " + store + " belongs to cluster " + owner
                + ", but its metadata mirror belongs to the previous owner, cluster " + mirrored
                + ". Nothing was restored. Start with the metadata directory of cluster " + owner
                + ", or rebuild its metadata: bin/freshet storage fsck --rebuild");
    }

    FreshetException ownedButUnformatted(String owner, Path directory) {
        return rejected("The object store " + store + " belongs to cluster " + owner + ", but directory " + directory
                + " is not formatted. Correct the metadata directory. For a new cluster, use a "
                + "separate bucket, prefix or directory ("
                + FreshetKeys.STORAGE_URI + "). If the cluster's metadata is lost, restore it with "
                + FreshetKeys.METADATA_MIRROR
                + "=sync if the object store contains a mirror, or otherwise with bin/freshet "
                + "storage fsck --rebuild");
    }

    FreshetException usedButUnformatted(String key, Path directory) {
        return rejected(
                "The object store " + store + " contains objects of another cluster (" + key + "), but directory "
                        + directory
                        + " is not formatted. Correct the metadata directory. For a new cluster, use a "
                        + "separate bucket, prefix or directory ("
                        + FreshetKeys.STORAGE_URI
                        + "). If the metadata of these objects is lost, rebuild it: bin/freshet storage "
                        + "fsck --rebuild");
    }

    /**
     * @param partitions those whose last records are missing: they cannot be opened; empty if that is not known
     * @param canDoWithout whether all partitions can be opened without what is missing
     */
    FreshetException behind(String clusterId, List<LiveObject> lookedUp, List<Long> missing, List<String> partitions) {
        String concerned = partitions.isEmpty()
                ? ""
                : ", which contain the latest records of " + partitions.size() + " partitions: "
                        + String.join(", ", partitions.subList(0, Math.min(NAMED_PARTITIONS, partitions.size())))
                        + (partitions.size() > NAMED_PARTITIONS ? ", …" : "");
        String wayOut =
                "allow the start with this command, and then run bin/freshet storage repair: " + claim(clusterId)
                        + " --accept-loss " + lookedUp.get(lookedUp.size() - 1).objectId();
        return rejected(
                "The object store " + store + " does not match the metadata of cluster " + clusterId + ": of the "
                        + lookedUp.size() + " newest objects that the metadata references, " + missing.size()
                        + " are missing (IDs "
                        + missing + concerned
                        + "). The volume may not be mounted, or this may be a different bucket or an older "
                        + "copy. Restore the object store that contains these objects; nothing was written "
                        + "to this one. If only an older copy is left, use bin/freshet storage"
                        + " fsck --rebuild --accept-loss. If only these objects are lost, "
                        + wayOut);
    }

    FreshetException strangers(String clusterId, String key) {
        return rejected("The object store " + store + " contains objects that are unknown to cluster " + clusterId
                + " ("
                + key
                + ") and has no recorded owner. Give this cluster its own bucket, prefix or "
                + "directory ("
                + FreshetKeys.STORAGE_URI + "). If these objects are not needed, claim the object store, and they will "
                + "eventually be deleted: "
                + claim(clusterId) + " --accept-loss 0");
    }

    FreshetException predecessors(String clusterId, String key) {
        return rejected("The object store " + store + " contains objects (" + key
                + ") of an earlier cluster with the same ID, " + clusterId
                + ", but the metadata is new. For a new cluster, use a separate bucket, prefix or directory ("
                + FreshetKeys.STORAGE_URI + "). If the metadata of these objects is lost, empty the metadata"
                + " directories and run bin/freshet storage restore, or bin/freshet storage fsck --rebuild");
    }

    FreshetException emptied(String clusterId) {
        return rejected("The object store " + store + " has no recorded owner, but cluster " + clusterId
                + " has already claimed an object store. The volume may not be mounted, or this "
                + "may be a different bucket. Restore the original object store. Nothing was "
                + "written. If it is permanently lost, continue without it: " + claim(clusterId) + " --accept-loss 0");
    }

    FreshetException second(String clusterId) {
        return rejected("The object store " + store + " belongs to cluster " + clusterId
                + ", but the cluster's brokers use a different object store. The volume may not be "
                + "mounted, or "
                + FreshetKeys.STORAGE_URI
                + " may point to a different location than on the other brokers. Nothing was "
                + "written. If the other object store is permanently lost, stop all brokers and "
                + "continue with this one: " + claim(clusterId)
                + " --accept-loss 0");
    }

    FreshetException damagedOwner(String key) {
        return rejected("The object store " + store + " has a damaged object " + key
                + ", and may belong to another cluster. Check " + FreshetKeys.STORAGE_URI
                + ". If that object belongs to this cluster, delete it, and restart the broker");
    }
}
