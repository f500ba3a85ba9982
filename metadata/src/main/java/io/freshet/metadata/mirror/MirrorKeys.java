// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;

/** The keys of the mirror's objects. Segment keys sort in offset order. */
public final class MirrorKeys {
    /** Everything of the mirror is under this prefix. */
    public static final String PREFIX = "meta/";

    /** Names the bucket's cluster. */
    public static final String CLUSTER = "meta/cluster";

    /** The name of the object that lists the voters of a restored quorum. */
    static final String RESTORED_VOTERS = "voters";

    private MirrorKeys() {}

    /** The cluster id itself if it can stand in a key beside {@link #CLUSTER}, else its bytes in hexadecimal digits. */
    static String prefix(String clusterId) {
        return clusterId.matches("[A-Za-z0-9_-]{1,64}") && !clusterId.equals("cluster")
                ? clusterId
                : "x." + HexFormat.of().formatHex(clusterId.getBytes(StandardCharsets.UTF_8));
    }

    public static String logPrefix(String clusterId) {
        return PREFIX + prefix(clusterId) + "/log/";
    }

    static String snapshotPrefix(String clusterId) {
        return PREFIX + prefix(clusterId) + "/snapshot/";
    }

    /** {@code meta/<cluster id>/log/<16 hex digits of the base offset>}. */
    static String segment(String clusterId, long baseOffset) {
        return logPrefix(clusterId) + String.format("%016x", baseOffset);
    }

    /** {@code meta/<cluster id>/snapshot/<16 hex digits of the end offset>-<32 hex digits of the writer>}. */
    static String snapshot(String clusterId, SnapshotRef ref) {
        return snapshotPrefix(clusterId) + String.format("%016x-%s", ref.endOffset(), hex(ref.writer()));
    }

    static String snapshotPart(String snapshotKey, long part) {
        return snapshotKey + String.format(".%06x", part);
    }

    /** Whether {@code key} belongs to a snapshot that ends below {@code offset}. */
    static boolean isSnapshotBelow(String clusterId, String key, long offset) {
        return key.compareTo(snapshotPrefix(clusterId) + String.format("%016x", offset)) < 0;
    }

    static String votersPrefix(String clusterId) {
        return PREFIX + prefix(clusterId) + "/voters/";
    }

    static String voters(String clusterId, long offset) {
        return votersPrefix(clusterId) + String.format("%016x", offset);
    }

    static String restorePrefix(String clusterId) {
        return PREFIX + prefix(clusterId) + "/restore/";
    }

    /** An object of the restore whose fence ends at {@code offset}. */
    static String restore(String clusterId, long offset, String name) {
        return restorePrefix(clusterId) + String.format("%016x/%s", offset, name);
    }

    /** The offset in a key from {@link #restore}. */
    static long restoreOffset(String clusterId, String key) {
        return baseOffset(key.substring(restorePrefix(clusterId).length(), key.lastIndexOf('/')));
    }

    static String hex(Uuid id) {
        return String.format("%016x%016x", id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** The base offset in a mirror segment's key; −1 for any other key. */
    static long baseOffset(String key) {
        try {
            return Long.parseUnsignedLong(key, key.length() - 16, key.length(), 16);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return -1;
        }
    }
}
