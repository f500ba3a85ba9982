// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import io.freshet.server.inspect.StorageResponses;
import java.util.List;
import java.util.function.Consumer;

/** The storage metadata of a running node. Each call blocks and returns the current state. Used by one thread at a time. */
public interface NodeStorage {
    /** Visits the rows of a stream's manifest, starting at {@code offset}. */
    void forEachSegment(long streamId, long offset, Consumer<StreamSegment> visitor);

    /** Visits all streams in the order of their IDs. */
    void forEachStream(Consumer<StorageResponses.Stream> visitor);

    /** The current state of a stream; an empty list if the stream no longer exists. */
    List<StorageResponses.Stream> stream(long streamId);

    /** Visits all live objects, one page at a time. */
    void forEachObjectPage(Consumer<List<LiveObject>> visitor);

    /** All S3 WALs that are not retired. */
    List<StorageResponses.Wal> wals();

    /** Has the node verify the copies of a replicated WAL. */
    List<StorageResponses.StoreCopies> copies(StorageResponses.Wal wal);

    /** The state of each object: {@code live}, {@code retired} or {@code unknown}. */
    List<String> known(List<Long> ids);
}
