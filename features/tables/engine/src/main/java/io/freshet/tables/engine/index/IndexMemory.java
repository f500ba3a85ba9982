// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBufferManager;

/** The native memory that all indexes of a {@link KeyIndexes} share, and their RocksDB options. */
final class IndexMemory implements AutoCloseable {
    private static final long MAX_CACHE_BYTES = 96L << 20;
    private static final long ARENA_BLOCK_BYTES = 128L << 10;
    private static final int FILTER_BITS_PER_KEY = 10;

    /** The newest that release 0.5.0 can open. Otherwise a rollback would rebuild every index. */
    private static final int FILE_FORMAT = 6;

    /** Otherwise index blocks of evenly spaced keys get a flag, even in that format, which release 0.5.0 takes for corruption. */
    private static final double NO_UNIFORM_BLOCKS = -1;

    private static final int MAX_OPEN_FILES = 256;

    /** Spreads the writes of a flush, so that they do not delay the broker's own on the same disk. */
    private static final long SYNC_BYTES = 1L << 20;

    private final long cacheBytes = cacheBytes(Runtime.getRuntime().maxMemory());
    private final LRUCache cache;
    private final WriteBufferManager writeBuffers;
    private final BloomFilter filter;

    IndexMemory() {
        RocksDB.loadLibrary();
        cache = new LRUCache(cacheBytes, 2, false, 0.5);
        writeBuffers = new WriteBufferManager(cacheBytes / 2, cache);
        filter = new BloomFilter(FILTER_BITS_PER_KEY);
    }

    /** For data blocks, index blocks, filters and write buffers together. A small heap indicates a tight memory limit. */
    static long cacheBytes(long heapBytes) {
        return Math.min(MAX_CACHE_BYTES, heapBytes / 8);
    }

    /** The caller closes them. */
    Options newOptions() {
        return new Options()
                .setWriteBufferManager(writeBuffers)
                .setWriteBufferSize(cacheBytes / 6)
                .setArenaBlockSize(ARENA_BLOCK_BYTES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setBytesPerSync(SYNC_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(4L << 20)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setFormatVersion(FILE_FORMAT)
                        .setUniformCvThreshold(NO_UNIFORM_BLOCKS)
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true));
    }

    @Override
    public void close() {
        filter.close();
        writeBuffers.close();
        cache.close();
    }
}
