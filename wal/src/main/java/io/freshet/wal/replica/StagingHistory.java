// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.stream.WalEpochs;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/**
 * Identifies the metadata under which a node has received staged objects. A restore or a rebuild changes it. An empty file beside the
 * objects records it.
 *
 * @param directoryId that of the node's metadata directory
 * @param offset the end of the metadata log, which shows the number of restores
 */
public record StagingHistory(String clusterId, String directoryId, long offset) {
    private static final String PREFIX = "history.";

    public String fileName() {
        return prefix(clusterId) + directoryId + "." + offset / WalEpochs.SKIPPED_BY_RESTORE;
    }

    public static boolean isFile(String name) {
        return name.startsWith(PREFIX);
    }

    public static boolean isFileOf(String name, String clusterId) {
        return name.startsWith(prefix(clusterId));
    }

    private static String prefix(String clusterId) {
        return PREFIX + URLEncoder.encode(clusterId, StandardCharsets.UTF_8) + ".";
    }
}
