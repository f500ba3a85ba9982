// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.controller.ScramRules;
import org.apache.kafka.controller.ScramRules.Altered;
import org.apache.kafka.metadata.ScramCredentialData;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Who may log in by SCRAM, by Kafka's rules and in Kafka's records: salted keys, never passwords. Metadata thread. */
final class ScramCommands {
    private static final int MIN_ITERATIONS = 4096;
    private static final int MAX_ITERATIONS = 16384;

    /** Of an imported name or salt. */
    private static final int MAX_LENGTH = 1024;

    private ScramCommands() {}

    static Decision<AlterUserScramCredentialsResponseData> alter(
            Speculation state, AlterUserScramCredentialsRequestData request) {
        ScramRules rules = new ScramRules();
        for (ScramCredentialDeletion deletion : request.deletions()) {
            ScramMechanism mechanism = ScramMechanism.fromType(deletion.mechanism());
            ScramCredentialData credential = state.image()
                    .scram()
                    .mechanisms()
                    .getOrDefault(mechanism, Map.of())
                    .get(deletion.name());
            if (credential != null) {
                rules.present(credential.toRecord(deletion.name(), mechanism));
            }
        }
        Altered altered = rules.alter(request, state.image().features().metadataVersionOrThrow());
        return Decision.of(altered.records(), altered.response());
    }

    static Decision<List<String>> importMissing(Speculation state, List<UserScramCredentialRecord> credentials) {
        FreshetVersion.require(state.image(), FreshetVersion.LINKS, "Importing users");
        Set<String> existing = new TreeSet<>();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (UserScramCredentialRecord credential : credentials) {
            requireValid(credential);
            if (state.image().scram().mechanisms().values().stream()
                    .anyMatch(users -> users.containsKey(credential.name()))) {
                existing.add(credential.name());
            } else {
                records.add(new ApiMessageAndVersion(credential, (short) 0));
            }
        }
        return Decision.of(records, List.copyOf(existing));
    }

    private static void requireValid(UserScramCredentialRecord credential) {
        int keyBytes = switch (ScramMechanism.fromType(credential.mechanism())) {
            case SCRAM_SHA_256 -> 32;
            case SCRAM_SHA_512 -> 64;
            default -> -1;
        };
        if (credential.name().isEmpty()
                || credential.name().length() > MAX_LENGTH
                || credential.salt().length == 0
                || credential.salt().length > MAX_LENGTH
                || credential.storedKey().length != keyBytes
                || credential.serverKey().length != keyBytes
                || credential.iterations() < MIN_ITERATIONS
                || credential.iterations() > MAX_ITERATIONS) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The SCRAM credential of user " + credential.name()
                            + " is invalid. Exclude the user, and set its password with kafka-configs.sh.");
        }
    }
}
