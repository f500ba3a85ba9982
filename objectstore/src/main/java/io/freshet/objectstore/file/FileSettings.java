// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import java.nio.file.Path;

/**
 * The settings of a file store.
 *
 * @param root the directory of the objects
 * @param threads the size of each of the pools for uploads, for chunked writes, and for all other calls except reads
 * @param readThreads the number of threads for reads
 * @param openFiles the number of files kept open for reading
 * @param direct whether large files bypass the page cache, if the file system supports it
 * @param pace whether large writes and deletions pause to leave disk bandwidth for a WAL
 */
public record FileSettings(Path root, int threads, int readThreads, int openFiles, boolean direct, boolean pace) {}
