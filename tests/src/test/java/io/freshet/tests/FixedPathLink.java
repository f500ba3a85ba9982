// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Makes a test's directory available at a fixed absolute path through a symbolic link.
 *
 * <p>An exclusive lock on {@code PATH.lock} makes concurrent builds take turns. The empty lock file stays, because deleting it would
 * let two processes lock different files. Only a link to a directory named like the target is ever removed, which includes a link
 * left by a killed run. Anything else at the path fails the test and is not touched.
 */
final class FixedPathLink implements AutoCloseable {
    private final Path link;
    private final FileChannel lockFile;

    private FixedPathLink(Path link, FileChannel lockFile) {
        this.link = link;
        this.lockFile = lockFile;
    }

    /** Waits until no other process uses {@code link}, then points it to {@code target}. */
    static FixedPathLink create(Path link, Path target) throws IOException {
        FileChannel lockFile = openLockFile(link.resolveSibling(link.getFileName() + ".lock"));
        try {
            lockFile.lock();
            if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).endsWith(target.getFileName())) {
                Files.delete(link);
            }
            if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException("This test needs the path " + link
                        + ", but something that it did not create is there." + " Move it away and run the test again.");
            }
            Files.createSymbolicLink(link, target.toAbsolutePath());
            return new FixedPathLink(link, lockFile);
        } catch (IOException | RuntimeException e) {
            lockFile.close();
            throw e;
        }
    }

    private static FileChannel openLockFile(Path path) throws IOException {
        try {
            // Builds of other users must be able to lock it too.
            Files.setPosixFilePermissions(Files.createFile(path), PosixFilePermissions.fromString("rw-rw-rw-"));
        } catch (FileAlreadyExistsException e) {
            // An earlier or concurrent run created it.
        }
        return FileChannel.open(path, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public void close() throws IOException {
        try (lockFile) {
            Files.delete(link);
        }
    }
}
