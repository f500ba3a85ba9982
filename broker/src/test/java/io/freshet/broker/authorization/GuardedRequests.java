// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** A request for each API, the permissions that it requires, and the error that Kafka returns without them. */
final class GuardedRequests {
    static final String TOPIC_NAME = "orders";
    static final String GROUP_ID = "readers";
    static final String SHARE_GROUP = "workers";
    static final String TRANSACTION = "payments";

    private GuardedRequests() {}

    /** One operation on one resource. */
    record Need(ResourceType type, String name, AclOperation operation) {
        @Override
        public String toString() {
            return operation + " " + type + " " + name;
        }
    }

    /** @param rejection NONE for an API that is open to everybody, or leaves out what the caller may not see */
    record Row(ApiMessage body, int version, Errors rejection, List<Need> needs) {
        ApiKeys api() {
            return ApiKeys.forId(body.apiKey());
        }

        AbstractRequest request() {
            return AbstractRequest.parseRequest(
                            api(), (short) version, MessageUtil.toByteBufferAccessor(body, (short) version))
                    .request;
        }

        @Override
        public String toString() {
            return api() + " " + version + " needs " + needs;
        }
    }

    static Need topic(AclOperation operation) {
        return new Need(TOPIC, TOPIC_NAME, operation);
    }

    static Need group(AclOperation operation) {
        return new Need(GROUP, GROUP_ID, operation);
    }

    static Need shareGroup(AclOperation operation) {
        return new Need(GROUP, SHARE_GROUP, operation);
    }

    static Need transaction(AclOperation operation) {
        return new Need(TRANSACTIONAL_ID, TRANSACTION, operation);
    }

    static Need cluster(AclOperation operation) {
        return new Need(CLUSTER, Resource.CLUSTER_NAME, operation);
    }

    static Row row(ApiMessage body, Errors rejection, Need... needs) {
        return row(body, ApiKeys.forId(body.apiKey()).latestVersion(false), rejection, needs);
    }

    static Row row(ApiMessage body, int version, Errors rejection, Need... needs) {
        return new Row(body, version, rejection, List.of(needs));
    }

    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        rows.addAll(GuardedRecordRequests.all());
        rows.addAll(GuardedTopicRequests.all());
        rows.addAll(GuardedGroupRequests.all());
        rows.addAll(GuardedTransactionRequests.all());
        rows.addAll(GuardedClusterRequests.all());
        return rows;
    }
}
