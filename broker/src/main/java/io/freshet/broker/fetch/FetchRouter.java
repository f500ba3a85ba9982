// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import io.freshet.protocol.KafkaRequest;
import java.util.function.Function;

/** Decides where a fetch reads a partition that its client is authorized to read. Thread-safe; must not block. */
public interface FetchRouter {
    /** Serves the partitions that this broker leads. */
    FetchRouter LOCAL = (request, wanted, local) -> local.apply(wanted);

    /**
     * Called once per request and partition. An exception becomes the partition's error.
     *
     * @param local opens a partition that this broker leads, or throws the corresponding Kafka exception
     */
    FetchSource open(KafkaRequest request, RequestedPartition wanted, Function<RequestedPartition, LocalSource> local);
}
