// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/** What a user should know of settings that Kafka obeys and this server takes without obeying them. */
final class FileNotes {
    private static final Map<String, String> UNSERVED = Map.of(
            "create.topic.policy.class.name",
            "no plug-ins are loaded; ACLs say who may create which topics",
            "alter.config.policy.class.name",
            "no plug-ins are loaded; ACLs say who may change which settings",
            "client.quota.callback.class",
            "no plug-ins are loaded",
            "metric.reporters",
            "no plug-ins are loaded; metrics are at http.listener under /metrics");

    private FileNotes() {}

    static List<String> of(KafkaSettings kafka, Map<String, String> values) {
        List<String> notes = new ArrayList<>();
        UNSERVED.forEach((key, why) -> {
            if (!values.getOrDefault(key, "").isBlank()) {
                notes.add(key + " has no effect: " + why);
            }
        });
        if (values.getOrDefault("authorizer.class.name", "").isBlank()) {
            AuthorizerSettings.KEYS.stream()
                    .filter(values::containsKey)
                    .sorted()
                    .forEach(
                            key -> notes.add(key + " has no effect without authorizer.class.name: every client that can"
                                    + " connect may do everything"));
        }
        if (!kafka.keepsShareState()) {
            notes.add(ShareGroupConfig.SHARE_GROUP_PERSISTER_CLASS_NAME_CONFIG
                    + " is empty: share groups forget what was acknowledged whenever a partition moves; leave it out");
        }
        if (values.getOrDefault("controlled.shutdown.enable", "").equalsIgnoreCase("false")) {
            notes.add(
                    "controlled.shutdown.enable has no effect: set controlled.shutdown.timeout.ms=0 to stop without moving partitions");
        }
        List<String> folders = kafka.logDirs();
        if (folders.size() > 1) {
            notes.add("log.dirs names " + folders.size() + " folders; everything local is kept in the first, "
                    + folders.get(0) + ", since records live in the object store");
        }
        if (values.getOrDefault("remote.log.storage.system.enable", "").equalsIgnoreCase("true")) {
            notes.add(
                    "remote.log.storage.system.enable has no effect: all records live in the object store at storage.uri");
        }
        String advertised = values.getOrDefault("advertised.listeners", "");
        if (advertised.contains("://0.0.0.0:") || advertised.contains("://[::]:")) {
            notes.add("advertised.listeners=" + advertised
                    + " names no address that clients can reach; they are told this" + " machine's name instead");
        }
        return notes;
    }
}
