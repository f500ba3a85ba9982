// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import org.jspecify.annotations.Nullable;

/**
 * One open connection. The strings that describe the client are supplied by the client.
 *
 * @param address of its host
 * @param principal Kafka's name of the user, such as {@code User:ANONYMOUS}
 * @param clientId empty until its first request
 * @param software the client library's name; {@code unknown} if not reported, as with old clients
 * @param waits null if it wrote nothing recently
 */
public record ConnectedClient(
        String address,
        String listener,
        String principal,
        String clientId,
        String software,
        String version,
        @Nullable Waits waits) {
    /**
     * The shares of a recent period, from 0 to 1, for which a connection waited for writes.
     *
     * @param fullBatches with its maximum of requests in flight, each with a full batch
     * @param singleRecords for produce requests with one record; more than 1 if they overlapped
     * @param singleCommits for commits that advanced {@code group} by one offset
     * @param transactionState for the transaction coordinator
     * @param transactionOffsets for transactional offset commits
     * @param sendsSeveralRecords whether it ever had more than one record in flight
     */
    public record Waits(
            double fullBatches,
            double singleRecords,
            double singleCommits,
            double transactionState,
            double transactionOffsets,
            boolean sendsSeveralRecords,
            int singleRecordRequests,
            int transactions,
            String group) {}
}
