// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * One partition of a fetch request.
 *
 * @param id its topic ID is {@link Uuid#ZERO_UUID} in versions that have none
 */
public record RequestedPartition(TopicIdPartition id, FetchRequest.PartitionData fetch, boolean isReadCommitted) {}
