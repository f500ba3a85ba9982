// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;

/** Whether a metadata directory was first used by release 0.5.0 or earlier. This needs neither the store nor the quorum. Blocks on the disk. */
public final class DirectoryOrigin {
    private static final String MARKER = "first-used-after-0.5";

    private DirectoryOrigin() {}

    public static boolean isEarlierRelease(Path directory) {
        return MetadataFormat.isUsed(directory) && !Files.exists(directory.resolve(MARKER));
    }

    /** Called before the log is opened, which makes the directory a used one. */
    static void markIfUnused(Path directory) {
        if (MetadataFormat.isUsed(directory)) {
            return;
        }
        try {
            Files.write(directory.resolve(MARKER), new byte[0]);
            Utils.flushDir(directory);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write to the metadata directory " + directory + ": " + e
                            + "; check the disk and the directory permissions",
                    e);
        }
    }
}
