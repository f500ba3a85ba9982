// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The files of a replica. {@code toString} returns their location. Blocks; used by one thread at a time. */
public interface ReplicaDisk {
    int BLOCK_BYTES = 4096;

    List<String> list() throws IOException;

    boolean exists(String name);

    /** Creates the file durably if it does not exist. */
    File open(String name) throws IOException;

    /** Atomic and durable. An open file stays open. */
    void rename(String from, String to) throws IOException;

    /** The file can reappear after a power loss. */
    void delete(String name) throws IOException;

    long freeBytes() throws IOException;

    /** An open file. */
    interface File extends Closeable {
        long sizeBytes() throws IOException;

        /** Returns fewer bytes only at the end of the file. */
        ByteBuffer read(long position, int sizeBytes) throws IOException;

        /** Consumes {@code parts}. A power loss before {@link #sync} can discard any of them. */
        void write(long position, List<ByteBuffer> parts) throws IOException;

        /** As {@link #write}, for whole blocks that nobody is expected to read. It may extend the file further, with zeros. */
        default void writeUncached(long position, List<ByteBuffer> parts) throws IOException {
            write(position, parts);
        }

        void sync() throws IOException;
    }
}
