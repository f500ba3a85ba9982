// SPDX-License-Identifier: Apache-2.0
package org.apache.kafka.controller;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.ClientQuotasImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** A bridge to Kafka's rules for quotas, which are package-private. */
public final class QuotaRules {
    private QuotaRules() {}

    /**
     * The result of a quota change.
     *
     * @param records the records to write; none for rejected entities
     */
    public record Change(List<ApiMessageAndVersion> records, Map<ClientQuotaEntity, ApiError> outcomes) {}

    /** Evaluates each entity's alteration independently. */
    public static Change change(ClientQuotasImage present, Collection<ClientQuotaAlteration> alterations) {
        ClientQuotaControlManager manager = new ClientQuotaControlManager.Builder().build();
        present.entities()
                .forEach((entity, quotas) -> quotas.quotas()
                        .forEach((name, value) -> manager.replay(new ClientQuotaRecord()
                                .setEntity(ClientQuotaImage.entityToData(entity))
                                .setKey(name)
                                .setValue(value))));
        ControllerResult<Map<ClientQuotaEntity, ApiError>> result = manager.alterClientQuotas(alterations);
        return new Change(result.records(), result.response());
    }
}
