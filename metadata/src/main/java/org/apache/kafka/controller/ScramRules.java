// SPDX-License-Identifier: Apache-2.0
package org.apache.kafka.controller;

import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * A bridge to Kafka's rules for SCRAM credentials, whose builder is package-private. An instance serves one command: it is loaded with the
 * credentials to delete, called once and discarded. Not thread-safe.
 */
public final class ScramRules {
    private final ScramControlManager rules = new ScramControlManager.Builder().build();

    /** Loads an existing credential. */
    public void present(UserScramCredentialRecord credential) {
        rules.replay(credential);
    }

    public Altered alter(AlterUserScramCredentialsRequestData request, MetadataVersion version) {
        ControllerResult<AlterUserScramCredentialsResponseData> result = rules.alterCredentials(request, version);
        return new Altered(result.records(), result.response());
    }

    /** The records for the accepted users, and the result for every user. */
    public record Altered(List<ApiMessageAndVersion> records, AlterUserScramCredentialsResponseData response) {}
}
