// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.AuditLog;
import io.freshet.metadata.MetadataNode;
import io.freshet.protocol.KafkaRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/** DescribeClientQuotas and AlterClientQuotas. */
public record QuotaApis(MetadataNode metadata) {
    public void register(ApiRouter router) {
        router.register(ApiKeys.DESCRIBE_CLIENT_QUOTAS, this::describe);
        router.register(ApiKeys.ALTER_CLIENT_QUOTAS, this::alter);
    }

    private void describe(KafkaRequest request) {
        DescribeClientQuotasRequest body = (DescribeClientQuotasRequest) request.body();
        request.respond(
                new DescribeClientQuotasResponse(metadata.image().clientQuotas().describe(body.data())));
    }

    private void alter(KafkaRequest request) {
        AlterClientQuotasRequest body = (AlterClientQuotasRequest) request.body();
        AsyncResponses.whenDone(request, metadata.controller().alterClientQuotas(body.data()), altered -> {
            if (!body.validateOnly()) {
                audit(request, body, altered);
            }
            return new AlterClientQuotasResponse(altered);
        });
    }

    private static void audit(
            KafkaRequest request, AlterClientQuotasRequest body, AlterClientQuotasResponseData response) {
        Set<Map<String, String>> changed = new HashSet<>();
        for (var entry : response.entries()) {
            if (entry.errorCode() == Errors.NONE.code()) {
                Map<String, String> entity = new HashMap<>(); // the name of a default is null
                entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
                changed.add(entity);
            }
        }
        body.entries().stream()
                .filter(change -> changed.contains(change.entity().entries()))
                .forEach(change -> AuditLog.changed(request, "changed quotas: " + change));
    }
}
