// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

/** A counter that the disk of a WAL replica has synced. The catalog keeps the highest, so a disk with a lower one was rolled back. */
public record ReplicaStamp(String diskId, long counter) {
    public static String entryName(String diskId) {
        return "stamp\u001f" + diskId;
    }

    /** 0 if there is none. */
    public static long recorded(CatalogEntries catalog, String diskId) {
        return catalog.get(entryName(diskId)).map(Long::parseLong).orElse(0L);
    }
}
