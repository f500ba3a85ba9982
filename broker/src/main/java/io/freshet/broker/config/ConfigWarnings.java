// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.metadata.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/** What a user should know of settings that Kafka obeys and this server takes without obeying them. */
final class ConfigWarnings {
    private ConfigWarnings() {}

    static Optional<String> ofQuorum(QuorumSettings quorum, PeerListener controllers) {
        boolean usesScram = controllers.protocol().name.startsWith("SASL_")
                && controllers.saslMechanism().startsWith("SCRAM-");
        return quorum.isController() && usesScram
                ? Optional.of("sasl.mechanism.controller.protocol is " + controllers.saslMechanism()
                        + ". A controller loads SCRAM credentials only when the quorum has a leader, so several voters"
                        + " that start together cannot elect one. With more than one voter, use PLAIN, or SSL with"
                        + " ssl.client.auth=required.")
                : Optional.empty();
    }

    static List<String> of(KafkaSettings kafka, Map<String, String> values) {
        List<String> notes = new ArrayList<>(IgnoredKeys.warnings(values.keySet().stream()
                .filter(key -> !values.getOrDefault(key, "").isBlank())
                .toList()));
        notes.addAll(LiteralValues.warnings(values));
        if (values.getOrDefault("authorizer.class.name", "").isBlank()) {
            AuthorizerSettings.KEYS.stream()
                    .filter(values::containsKey)
                    .sorted()
                    .forEach(key -> notes.add(
                            key + " has no effect without authorizer.class.name: every client that can connect is"
                                    + " allowed to perform all operations"));
        }
        if (!kafka.keepsShareState()) {
            notes.add(ShareGroupConfig.SHARE_GROUP_PERSISTER_CLASS_NAME_CONFIG
                    + " is empty, so share groups lose their acknowledgements whenever a partition moves."
                    + " Remove this setting.");
        }
        if (!values.getOrDefault(MemberState.CORDONED_CONFIG, "").isBlank()) {
            notes.add(
                    MemberState.CORDONED_CONFIG
                            + " has no effect in this file, so the broker receives new partitions. Set it to * with kafka-configs.sh.");
        }
        List<String> directories = kafka.logDirs();
        if (directories.size() > 1) {
            notes.add("log.dirs lists " + directories.size() + " directories, but only the first, " + directories.get(0)
                    + ", is used for local data because records are stored in the object store");
        }
        String advertised = values.getOrDefault("advertised.listeners", "");
        if (advertised.contains("://0.0.0.0:") || advertised.contains("://[::]:")) {
            notes.add("advertised.listeners=" + advertised
                    + " contains no address that clients can reach; this machine's host name is advertised"
                    + " instead");
        }
        return notes;
    }
}
