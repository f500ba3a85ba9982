// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.controller.QuotaRules;

/** Changing quotas, by Kafka's rules and in Kafka's records. Pure functions. */
final class QuotaCommands {
    private QuotaCommands() {}

    /** The changes to each entity's quotas are applied or rejected independently. */
    static Decision<AlterClientQuotasResponseData> alter(Speculation state, AlterClientQuotasRequestData request) {
        AlterClientQuotasRequest parsed =
                new AlterClientQuotasRequest(request, AlterClientQuotasRequestData.HIGHEST_SUPPORTED_VERSION);
        QuotaRules.Change change = QuotaRules.change(state.image().clientQuotas(), parsed.entries());
        AlterClientQuotasResponseData response = AlterClientQuotasResponse.fromQuotaEntities(change.outcomes(), 0)
                .data();
        return Decision.of(request.validateOnly() ? List.of() : change.records(), response);
    }
}
