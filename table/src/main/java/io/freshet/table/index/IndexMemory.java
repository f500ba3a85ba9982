// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.index;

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
    /** For data blocks, index blocks, filters and write buffers together. */
    private static final long CACHE_BYTES = 96L << 20;

    private static final long WRITE_BUFFERS_BYTES = 48L << 20;
    private static final long WRITE_BUFFER_BYTES = 16L << 20;
    private static final long ARENA_BLOCK_BYTES = 128L << 10;
    private static final int FILTER_BITS_PER_KEY = 10;
    private static final int MAX_OPEN_FILES = 256;

    /** Spreads the writes of a flush, so that they do not delay the broker's own on the same disk. */
    private static final long SYNC_BYTES = 1L << 20;

    private final LRUCache cache;
    private final WriteBufferManager writeBuffers;
    private final BloomFilter filter;

    IndexMemory() {
        RocksDB.loadLibrary();
        cache = new LRUCache(CACHE_BYTES, 2, false, 0.5);
        writeBuffers = new WriteBufferManager(WRITE_BUFFERS_BYTES, cache);
        filter = new BloomFilter(FILTER_BITS_PER_KEY);
    }

    /** The caller closes them. */
    Options newOptions() {
        return new Options()
                .setWriteBufferManager(writeBuffers)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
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
