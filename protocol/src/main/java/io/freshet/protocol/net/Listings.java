// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;

/** The APIs whose responses grow with the cluster instead of the request. They only read, so they can safely be repeated. */
final class Listings {
    /** How often a waiting request checks for memory. */
    static final long WAIT_MS = 50;

    private static final Set<ApiKeys> APIS = EnumSet.of(
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.LIST_CONFIG_RESOURCES,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.DESCRIBE_DELEGATION_TOKEN);

    private Listings() {}

    static boolean includes(ApiKeys api) {
        return APIS.contains(api);
    }

    static int sizeBytes(PendingRequest request, AbstractResponse response) {
        return response.data()
                .size(new ObjectSerializationCache(), request.header().apiVersion());
    }
}
