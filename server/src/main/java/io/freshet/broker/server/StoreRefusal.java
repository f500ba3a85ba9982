// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.LiveObject;
import java.nio.file.Path;
import java.util.List;

/**
 * What an operator is told when a store is not the cluster's: both sides, and the ways out.
 *
 * @param uri the store as the configuration names it
 * @param store the store as it describes itself
 */
record StoreRefusal(String uri, String store) {
    private static final int NAMED_PARTITIONS = 5;

    private static FreshetException refused(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    private String claim(String clusterId) {
        return "bin/freshet storage claim --bucket '" + uri + "' --cluster-id " + clusterId;
    }

    FreshetException another(String clusterId, String owner, Path directory) {
        return refused("The object store " + store + " belongs to cluster " + owner + ", but directory " + directory
                + " is of cluster " + clusterId
                + ". Two clusters on one store destroy each other's objects: give this one a"
                + " bucket, prefix or folder of its own (" + FreshetKeys.STORAGE_URI
                + "), or correct the directory. If cluster "
                + owner + " is gone for good, hand its store over: " + claim(clusterId) + " --from " + owner);
    }

    FreshetException oldMirror(String mirrored, String owner) {
        return refused(
                "The object store " + store + " belongs to cluster " + owner + ", but the metadata mirror in it is of"
                        + " cluster " + mirrored
                        + ", which had it before: nothing was restored. Start with the metadata directory of"
                        + " cluster " + owner + ", or rebuild its metadata: bin/freshet storage fsck --rebuild");
    }

    FreshetException ownedButUnformatted(String owner, Path directory) {
        return refused("The object store " + store + " belongs to cluster " + owner + ", but directory " + directory
                + " is not formatted. Correct the directory; or give a new cluster a bucket, prefix or folder of its own ("
                + FreshetKeys.STORAGE_URI + "); or, if the cluster's metadata are lost, restore them with "
                + FreshetKeys.METADATA_MIRROR
                + "=sync if the store holds a mirror, else with bin/freshet storage fsck --rebuild");
    }

    FreshetException usedButUnformatted(String key, Path directory) {
        return refused("The object store " + store + " holds objects of another cluster (" + key + "), but directory "
                + directory
                + " is not formatted. Correct the directory; or give a new cluster a bucket, prefix or folder of its own ("
                + FreshetKeys.STORAGE_URI
                + "); or, if the metadata of these objects are lost, rebuild them: bin/freshet storage"
                + " fsck --rebuild");
    }

    /**
     * @param partitions those whose last records are missing: they cannot be opened; empty if that is not known
     * @param canDoWithout whether all partitions can be opened without what is missing
     */
    FreshetException behind(
            String clusterId,
            List<LiveObject> lookedUp,
            List<Long> missing,
            List<String> partitions,
            boolean canDoWithout) {
        String concerned = partitions.isEmpty()
                ? ""
                : ", with the last records of " + partitions.size() + " partitions: "
                        + String.join(", ", partitions.subList(0, Math.min(NAMED_PARTITIONS, partitions.size())))
                        + (partitions.size() > NAMED_PARTITIONS ? ", …" : "");
        String wayOut = canDoWithout
                ? "go on without them: " + claim(clusterId) + " --accept-loss "
                        + lookedUp.get(lookedUp.size() - 1).objectId()
                : "make a new cluster of what is left: bin/freshet storage fsck --rebuild --accept-loss --bucket '"
                        + uri + "' --data NEW_DIRECTORY";
        return refused("The object store " + store + " is not what cluster " + clusterId + " left there: of the "
                + lookedUp.size() + " newest objects that its metadata name, " + missing.size() + " are missing (ids "
                + missing + concerned
                + "). Is the volume not mounted, is it another bucket, or an older copy? Bring back"
                + " the store with these objects; nothing was written into this one. If they are lost for good, "
                + wayOut);
    }

    FreshetException strangers(String clusterId, String key) {
        return refused("The object store " + store + " holds objects that cluster " + clusterId + " does not know ("
                + key
                + "), and does not say whose they are. Give this cluster a bucket, prefix or folder of its own ("
                + FreshetKeys.STORAGE_URI + "). If nobody needs these objects, say so, and they are deleted in time: "
                + claim(clusterId) + " --accept-loss 0");
    }

    FreshetException emptied(String clusterId) {
        return refused("The object store " + store + " does not say whose it is, but cluster " + clusterId
                + " has a store that does. Is the volume not mounted, or is it another bucket? Bring back the store. Nothing"
                + " was written. If it is lost for good, go on without it: " + claim(clusterId) + " --accept-loss 0");
    }

    FreshetException second(String clusterId) {
        return refused("The object store " + store + " belongs to cluster " + clusterId
                + ", but is not the one that its brokers use: they have another. Is the volume not mounted, or does "
                + FreshetKeys.STORAGE_URI
                + " name another place than that of the other brokers? Nothing was written. If the"
                + " other store is lost for good, stop all brokers and go on with this one: " + claim(clusterId)
                + " --accept-loss 0");
    }
}
