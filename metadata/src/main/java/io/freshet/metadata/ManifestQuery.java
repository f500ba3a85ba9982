// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;

/**
 * A query for the manifests of several streams.
 *
 * @param minOffset the minimum log offset that the response must reflect
 * @param isByStart whether to return only segments that start at or after the offset, instead of starting with the one that contains it
 * @param streams the streams and the offsets to start from
 * @param limitPerStream the maximum number of segments per stream
 * @param limit the maximum total number of segments; streams beyond this limit are omitted from the response
 */
public record ManifestQuery(long minOffset, boolean isByStart, List<From> streams, int limitPerStream, int limit) {
    /** What one query may ask for. */
    public static final int MAX_STREAMS = 1_000;

    public static final int MAX_SEGMENTS = 10_000;

    public ManifestQuery {
        streams = List.copyOf(streams);
        boolean isBounded = streams.size() <= MAX_STREAMS && limit <= MAX_SEGMENTS;
        if (!isBounded || limit < 1 || limitPerStream < 1) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Invalid query for " + limit + " segments (" + limitPerStream + " per stream) of " + streams.size()
                            + " streams; request 1 to " + MAX_SEGMENTS + " segments of at most " + MAX_STREAMS
                            + " streams");
        }
    }

    /** From {@code offset} of a stream on. */
    public record From(long streamId, long offset) {}
}
