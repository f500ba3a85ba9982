// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.natives;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stops a server that cannot load its native libraries. Without this check, it would hang: after one thread has failed to load
 * RocksDB, all others wait for it forever. Compressed records would fail only when the first ones arrive.
 */
public final class NativeCheck {
    private NativeCheck() {}

    /** INVALID if a library that has no substitute in Java cannot be loaded. */
    public static void run() {
        String unpacked = System.getProperty("freshet.native.dir");
        String temporary = System.getProperty("java.io.tmpdir");
        if (unpacked == null && allowsExecution(Path.of(temporary))) {
            return;
        }
        // Each library has its own settings for another directory, so only loading it shows whether it works.
        try {
            Class.forName("com.github.luben.zstd.util.Native").getMethod("load").invoke(null);
            Class.forName("org.rocksdb.RocksDB").getMethod("loadLibrary").invoke(null);
            Class.forName("org.xerial.snappy.Snappy");
        } catch (ReflectiveOperationException | Error e) { // Snappy throws a direct subclass of Error
            throw new FreshetException(
                    ErrorKind.INVALID,
                    unpacked == null
                            ? "Cannot load native libraries, because the temporary directory " + temporary
                                    + " is missing, read-only or mounted noexec. Run 'freshet unpack-natives DIR' and"
                                    + " set FRESHET_NATIVE_DIR=DIR, or add -Djava.io.tmpdir=DIR to KAFKA_OPTS"
                            : "Cannot load the native libraries in " + unpacked + ". Check that they are readable,"
                                    + " are for Linux with glibc on " + System.getProperty("os.arch")
                                    + ", and are not on a file system that is mounted noexec",
                    e);
        }
    }

    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "freshet", ".probe");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException notWritable) {
            return false;
        }
    }
}
