// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** Verifies the objects of a mirror for those who copy them. */
public final class MirrorChecksums {
    private static final Pattern KEY = Pattern.compile(MirrorKeys.PREFIX + "[^/]+/(log|snapshot)/.+");

    private MirrorChecksums() {}

    /** Fails with CORRUPT if the object is a damaged segment or snapshot. */
    public static void verify(String key, byte[] bytes) {
        if (KEY.matcher(key).matches()) {
            MirrorObject.decode(key, bytes);
        }
    }

    /** Whether the records of a segment begin with those of an earlier version of it. Fails with CORRUPT if either is damaged. */
    public static boolean isExtension(String key, byte[] earlier, byte[] later) {
        List<ByteBuffer> runs = runs(key, earlier);
        return !runs.isEmpty() && Collections.indexOfSubList(runs(key, later), runs) == 0;
    }

    private static List<ByteBuffer> runs(String key, byte[] bytes) {
        return MirrorObject.decode(key, bytes).runs().stream()
                .map(MirrorRecords::encode)
                .toList();
    }
}
