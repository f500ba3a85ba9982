// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestWatch;
import io.freshet.protocol.ResponseMemory;
import java.util.Optional;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;

/** What a share consumer asks for. Kafka's share partitions hand it on to {@link ShareLogReader}, which so learns how many records can be used. */
final class ShareFetchParams extends FetchParams {
    private static final long NO_REPLICA_EPOCH = -1;

    private final int maxRecords;
    private final ResponseMemory.Account memory;
    private final RequestWatch watch;

    ShareFetchParams(
            int waitMs, int minBytes, int maxBytes, int maxRecords, FetchIsolation isolation, KafkaRequest request) {
        super(
                FetchRequest.CONSUMER_REPLICA_ID,
                NO_REPLICA_EPOCH,
                waitMs,
                Math.min(minBytes, maxBytes),
                maxBytes,
                isolation,
                Optional.empty(),
                true);
        this.maxRecords = maxRecords;
        this.memory = request.responseMemory();
        this.watch = request.watch();
    }

    static RequestWatch watch(FetchParams params) {
        return params instanceof ShareFetchParams share ? share.watch : RequestWatch.NONE;
    }

    static ResponseMemory.Account memory(FetchParams params) {
        return params instanceof ShareFetchParams share ? share.memory : ResponseMemory.unlimited();
    }

    /** How many records are worth reading. A fetch that waits for a least number of bytes has to see all that there are. */
    static long recordsToRead(FetchParams params) {
        return params instanceof ShareFetchParams share && params.minBytes <= 1
                ? Math.max(1, share.maxRecords)
                : Long.MAX_VALUE;
    }
}
