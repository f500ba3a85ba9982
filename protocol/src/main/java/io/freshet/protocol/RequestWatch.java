// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Receives what a response cannot show about its request, for the health checks. Thread-safe. */
public interface RequestWatch {
    RequestWatch NONE = new RequestWatch() {};

    /** One partition of a fetch. */
    interface FetchedPartition {
        TopicIdPartition id();

        long fetchOffset();

        /** Whether a read is in flight. Any thread. */
        boolean isReading();

        /** Whether the response has records of it, or there are none to return. */
        boolean isServed();

        /** Why it is not served; null if that is only for lack of room in the response, or follows from the request. */
        @Nullable
        Throwable failure(boolean isResponseEmpty);

        int sizeBytes();
    }

    /** The cause of an error code in the response, for one partition or, if that is null, for all. */
    default void failed(@Nullable TopicPartition partition, Throwable cause) {}

    /** All partitions of a fetch. An incremental request and its response omit those that have not changed. */
    default void fetches(List<? extends FetchedPartition> partitions) {}

    /** A read whose outcome the response may omit. */
    default void reads(TopicPartition partition, long offset, CompletableFuture<?> read) {}

    /** The request waits for other clients, so it does not hang as long as {@code isResponsive} keeps completing with true. */
    default void waitsForClients(Supplier<CompletableFuture<Boolean>> isResponsive) {}
}
