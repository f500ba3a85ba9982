// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.IgnoredKeys;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.balance.BalanceSettings;
import io.freshet.metadata.undo.UndoState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.jspecify.annotations.Nullable;

/**
 * The broker configurations that can be changed at runtime. Kafka's tools change some that have no effect here, such as replication
 * throttles. Those are accepted, and their descriptions state that they have no effect.
 */
final class DynamicKeys {
    private static final String NO_COPIES =
            "Has no effect: partitions move without copying data, so there is nothing to throttle.";
    private static final String READ_AT_START =
            "Has no effect when set dynamically: set it in the broker's configuration file and restart the broker.";

    private static final Map<String, String> WITHOUT_EFFECT = withoutEffect();

    /** Kafka configurations that are read on each use; see {@link LiveBrokerConfig}. */
    static final Set<String> LIVE = Set.of(
            "errors.deadletterqueue.auto.create.topics.enable",
            "errors.deadletterqueue.topic.name.prefix",
            "group.consumer.assignment.interval.ms",
            "group.consumer.assignor.offload.enable",
            "group.coordinator.cached.buffer.max.bytes",
            "group.share.assignment.interval.ms",
            "group.share.assignor.offload.enable",
            "group.streams.assignment.interval.ms",
            "group.streams.assignor.offload.enable",
            "log.cleaner.backoff.ms",
            "log.cleaner.dedupe.buffer.size",
            "log.cleaner.io.buffer.load.factor",
            "log.cleaner.io.max.bytes.per.second",
            "log.cleaner.threads",
            "max.connection.creation.rate",
            "max.connections",
            "max.connections.per.ip",
            "producer.id.expiration.ms",
            "share.coordinator.cached.buffer.max.bytes",
            "transaction.partition.verification.enable");

    /** The cluster-wide keys of features and of undo. */
    static final ConfigDef OF_FEATURES = ofFeatures();

    private static final Pattern LISTENER_PREFIX = Pattern.compile("^listener\\.name\\.[^.]+\\.");

    private static final Set<String> ACCEPTED = accepted();

    private static final Map<String, ConfigDef.ConfigKey> DYNAMIC_ONLY =
            QuotaConfig.brokerQuotaConfigs().configKeys();

    private DynamicKeys() {}

    private static Map<String, String> withoutEffect() {
        Map<String, String> reasons = new HashMap<>();
        for (String name : DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS) {
            IgnoredKeys.reason(name).ifPresent(reason -> reasons.put(name, "Has no effect: " + reason + "."));
        }
        QuotaConfig.brokerQuotaConfigs().names().forEach(name -> reasons.put(name, NO_COPIES));
        List.of(
                        "max.connections.per.ip.overrides",
                        "sasl.kerberos.min.time.before.relogin",
                        "sasl.kerberos.ticket.renew.jitter",
                        "sasl.kerberos.ticket.renew.window.factor",
                        "sasl.login.refresh.buffer.seconds",
                        "sasl.login.refresh.min.period.seconds",
                        "sasl.login.refresh.window.factor",
                        "sasl.login.refresh.window.jitter")
                .forEach(name -> reasons.put(name, READ_AT_START));
        return Map.copyOf(reasons);
    }

    private static ConfigDef ofFeatures() {
        ConfigDef keys = new ConfigDef();
        InstalledFeatures.ALL.stream()
                .flatMap(feature -> feature.dynamicKeys().stream())
                .map(FreshetKeys.CONFIG_DEF.configKeys()::get)
                .forEach(keys::define);
        keys.define(FreshetKeys.CONFIG_DEF.configKeys().get(UndoState.RETENTION_MS_CONFIG));
        return keys;
    }

    private static Set<String> accepted() {
        Set<String> names = new HashSet<>(BalanceSettings.NAMES);
        names.addAll(OF_FEATURES.names());
        names.add(FreshetKeys.BROKER_DRAINED);
        names.add(MemberState.CORDONED_CONFIG);
        names.add(FreshetKeys.METADATA_MIRROR);
        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.values().stream()
                .flatMap(List::stream)
                .map(ConfigSynonym::name)
                .filter(DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS::contains)
                .forEach(names::add);
        names.addAll(LIVE);
        names.addAll(WITHOUT_EFFECT.keySet());
        return Set.copyOf(names);
    }

    static boolean isAccepted(String name) {
        String key = LISTENER_PREFIX.matcher(name).replaceFirst("");
        return ACCEPTED.contains(name) || (key.startsWith("sasl.") && ACCEPTED.contains(key));
    }

    /** Definition of a configuration that no file may have, since it is only changed while brokers run. */
    static ConfigDef.@Nullable ConfigKey dynamicOnly(String name) {
        return DYNAMIC_ONLY.get(name);
    }

    /** {@code kafkas} documentation, after a word about what this server makes of the configuration. */
    static String documentation(String name, String kafkas) {
        String reason = WITHOUT_EFFECT.get(name);
        return reason == null ? kafkas : reason + " In Kafka: " + kafkas;
    }

    /** Throws InvalidRequestException with the way out if one of {@code names} can only be set in a file. */
    static void check(Set<String> names) {
        List<String> rejected =
                names.stream().filter(name -> !isAccepted(name)).sorted().toList();
        if (rejected.isEmpty()) {
            return;
        }
        throw new InvalidRequestException("Cannot update these configs dynamically: " + rejected
                + ". Set them in the broker's configuration file and restart it.");
    }
}
