// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import java.nio.file.Path;

/**
 * How a file store works.
 *
 * @param root directory of the objects
 * @param threads threads for uploads, as many for objects that are written in pieces, and as many for all else but reads
 * @param readThreads threads for reads
 * @param openFiles files kept open for reading
 * @param direct whether large files go past the page cache, where the file system allows that
 * @param pace whether large writes and deletions pause to leave the disk to a WAL
 */
public record FileSettings(Path root, int threads, int readThreads, int openFiles, boolean direct, boolean pace) {}
