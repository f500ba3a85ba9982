// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.admin.ConfigChangeValidation;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.config.Secrets;
import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.metadata.FreshetVersion;
import io.freshet.protocol.Caller;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.tables.api.TableKeys;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TableTopicKeysTest {
    private static final ConfigResource TOPIC = new ConfigResource(Type.TOPIC, "events");

    private final ControlFixture broker = new ControlFixture(Map.of());

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void allKeysThatChooseATableNameNeedAuthorization() {
        assertThat(List.of("table.name", "table.namespace", "automq.table.topic.namespace"))
                .allMatch(new TableTopicKeys()::needsAuthorization);
    }

    @Test
    void aRegistryIsDescribedWithoutCredentialsAndKeepsThemOnlyAtTheSameUrl() {
        TableTopicKeys keys = new TableTopicKeys();
        String key = TableKeys.SCHEMA_REGISTRY;
        AbstractConfig node = new AbstractConfig(CatalogKeys.addTo(new ConfigDef()), Map.of(), false);
        for (String plain : List.of("built-in", "https://host:8081/contexts/:.eu:", "https://host/a%20b+c,(d)")) {
            assertThat(keys.withoutSecrets(key, plain)).contains(plain);
        }
        String hidden = "https://hidden.invalid basic.auth.credentials.source=HIDDEN";
        assertThat(AllowedRegistries.of(List.of("*")).rejection(hidden)).isEmpty();
        for (String malformed : List.of(
                "secret",
                "https://me:12/secret@host",
                "https://host?key=secret",
                "https://host/;key=secret",
                "https://host/key%3Dsecret")) {
            assertThat(keys.withoutSecrets(key, malformed)).contains(hidden);
            assertThat(keys.additions(node, Map.of(key, hidden), Map.of(key, malformed)))
                    .containsEntry(key, malformed);
        }
        String described = "https://host basic.auth.credentials.source=HIDDEN";
        for (String secret :
                List.of("https://me:secret@host", "https://secret@host", "https://host bearer.auth.token=secret")) {
            Map<String, String> existing = Map.of(key, secret);
            assertThat(keys.withoutSecrets(key, secret)).contains(described);
            assertThat(keys.additions(node, Map.of(key, described), existing)).isEqualTo(existing);
            assertThat(keys.additions(node, Map.of(key, "https://host"), existing))
                    .isEmpty();
            assertThat(keys.additions(node, Map.of(key, described.replace("host", "other")), existing))
                    .isEmpty();
        }
    }

    @Test
    void passwordsAndUnknownKeysOfATopicAreHidden() {
        assertThat(Secrets.hideInTopic(
                        Map.of("table.schema.registry", "x", "unknown", "x", "retention.ms", "1", "wal.lane", "s3")))
                .isEqualTo(Map.of(
                        "table.schema.registry",
                        "[hidden]",
                        "unknown",
                        "[hidden]",
                        "retention.ms",
                        "1",
                        "wal.lane",
                        "s3"));
    }

    @Test
    void settingsThatOldBrokersDoNotApplyAreRejectedWhileTheyMayRun() {
        ConfigChangeValidation validation = ConfigChangeValidation.of(broker.configs.values());
        short before = FreshetVersion.TABLE_LIMITS - 1;

        validation.validateLevel(TOPIC, Map.of("table.column.types", "none"), before);
        validation.validateLevel(TOPIC, Map.of("table.column.types", "variant:json, none:int"), before);
        for (Map<String, String> setting : List.of(
                Map.of("table.json.mismatches", "keep"),
                Map.of("table.exclude.fields", "email"),
                Map.of("table.row.retention.ms", "1000"),
                Map.of("table.column.types", "a:int, b: none"),
                Map.of("table.column.types", "a:list<variant>"))) {
            validation.validateLevel(TOPIC, setting, FreshetVersion.TABLE_LIMITS);
            assertThatThrownBy(() -> validation.validateLevel(TOPIC, setting, before))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContainingAll(setting.keySet().iterator().next(), "freshet.version=7");
        }
    }

    @Test
    void aRangeOfTableBrokersIsRejectedWhileOldBrokersMayRun() {
        ConfigChangeValidation validation = ConfigChangeValidation.of(broker.configs.values());
        Map<String, String> range = Map.of("table.brokers", "100-");

        validation.validateLevel(TOPIC, range, FreshetVersion.BROKER_RANGES);
        validation.validateLevel(TOPIC, Map.of("table.brokers", "4,5"), FreshetVersion.TABLES);
        assertThatThrownBy(() -> validation.validateLevel(TOPIC, range, FreshetVersion.TABLES))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("freshet.version=4");
    }

    @Test
    void anInvalidUpsertAliasIsRejectedUnlessItIsAlreadyStored() {
        ConfigChangeValidation validation = ConfigChangeValidation.of(broker.configs.values());
        String alias = "automq.table.topic.upsert.enable";

        for (String value : List.of("True", "ture", "")) {
            assertThatThrownBy(() -> validation.validate(TOPIC, Map.of(alias, value), Map.of(alias, "true")))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining(alias + " must be true or false");
            TableKeys.checkUpsertAlias(Map.of(alias, value, "segment.ms", "9"), Map.of(alias, value));
        }
        TableKeys.checkUpsertAlias(Map.of(alias, "true"), Map.of());
        TableKeys.checkUpsertAlias(Map.of(alias, "false"), Map.of());
    }

    @Test
    void alterConfigsRequiresCreateToChooseATableName() {
        try (ControlFixture guarded =
                new ControlFixture(Map.of(), new MemoryPartitionLogs(), null, new WithoutCreate())) {
            guarded.cluster.createTopic("events", 1);
            Map.of("table.name", Errors.TOPIC_AUTHORIZATION_FAILED, "segment.ms", Errors.NONE)
                    .forEach((name, error) -> {
                        AlterConfigsRequest.Config config =
                                new AlterConfigsRequest.Config(List.of(new AlterConfigsRequest.ConfigEntry(name, "9")));
                        AlterConfigsResponse response = guarded.call(
                                new AlterConfigsRequest.Builder(Map.of(TOPIC, config), false).build((short) 2));
                        assertThat(response.errorCounts()).containsOnlyKeys(error);
                    });
            assertThat(guarded.cluster.image().configs().configMapForResource(TOPIC))
                    .containsOnlyKeys("segment.ms");
        }
    }

    @Test
    void aCopiedConfigurationMayRepeatOnlyTheClustersDefaultNamespace() {
        String key = TableKeys.DEFAULT_NAMESPACE;
        try (ControlFixture guarded = new ControlFixture(
                Map.of(key, "lake"), new MemoryPartitionLogs(), null, new WithoutCreate("lake-copy", "other-copy"))) {
            Map.of("lake", Errors.NONE, "other", Errors.TOPIC_AUTHORIZATION_FAILED)
                    .forEach((namespace, error) -> {
                        CreatableTopic topic = new CreatableTopic()
                                .setName(namespace + "-copy")
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1);
                        for (String name : List.of(key, "table.namespace")) {
                            topic.configs()
                                    .add(new CreatableTopicConfig()
                                            .setName(name)
                                            .setValue(namespace));
                        }
                        CreateTopicsRequestData request = new CreateTopicsRequestData();
                        request.topics().add(topic);
                        CreateTopicsResponse response = guarded.call(new CreateTopicsRequest.Builder(request).build());
                        assertThat(response.errorCounts()).containsOnlyKeys(error);
                    });
        }
    }

    @Test
    void aRenamedTopicKeepsItsTableOnlyIfTheCallerMayChooseThatName() {
        Caller caller = new User(KafkaPrincipal.ANONYMOUS, InetAddress.getLoopbackAddress(), "PLAINTEXT", "undelete");
        TableTopicKeys keys = new TableTopicKeys();
        FeatureTopicKeys.Change creation =
                new FeatureTopicKeys.Change(caller, "other", Map.of("table.enable", "true"), Map.of());

        assertThat(keys.afterRename("shop.orders", creation, Permissions.ALL, broker.cluster))
                .isEqualTo(Map.of("table.name", "shop_orders"));
        assertThat(keys.afterRename("shop.orders", creation, new WithoutCreate(), broker.cluster))
                .containsOnlyKeys(TableKeys.PAUSE)
                .hasEntrySatisfying(
                        TableKeys.PAUSE, reason -> assertThat(reason).contains("CREATE", "table.name=shop_orders"));
    }

    @Test
    void theDefaultNamespaceMovesNoTable() {
        AbstractConfig node = new AbstractConfig(
                CatalogKeys.addTo(new ConfigDef()), Map.of(CatalogKeys.DEFAULT_NAMESPACE, "staging"), false);
        TableTopicKeys keys = new TableTopicKeys();
        Map<String, String> enabled = Map.of("table.enable", "true");
        String key = TableKeys.DEFAULT_NAMESPACE;
        Map<String, String> older = Map.of(key, "topics");

        assertThat(keys.impliedValue(node, "table.namespace", Map.of())).contains("staging");
        assertThat(keys.impliedValue(node, "table.namespace", enabled)).isEmpty();
        assertThat(keys.impliedValue(node, "table.namespace", older)).contains("topics");
        assertThat(keys.additions(node, enabled, Map.of())).isEqualTo(Map.of(key, "staging"));
        assertThat(keys.additions(node, Map.of("segment.ms", "9"), Map.of())).isEmpty();
        assertThat(keys.additions(node, enabled, enabled)).isEmpty();
        assertThat(keys.additions(node, enabled, Map.of("table.enable", "false")))
                .isEmpty();
        assertThat(keys.additions(node, Map.of(), enabled)).isEqualTo(older);
        assertThat(keys.additions(node, Map.of(), older)).isEqualTo(older);
        assertThat(keys.additions(node, enabled, older)).isEqualTo(older);
        assertThat(TableKeys.tableName("a", Map.of(key, "staging", "automq.table.topic.namespace", "sales")))
                .isEqualTo("sales.a");
        assertThatThrownBy(() -> keys.validateLevel(older, (short) 5)).hasMessageContaining(key);
    }

    private record User(KafkaPrincipal principal, InetAddress clientAddress, String listenerName, String requestName)
            implements Caller {}

    private record WithoutCreate(List<String> exceptions) implements Permissions {
        WithoutCreate(String... exceptions) {
            this(List.of(exceptions));
        }

        @Override
        public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return exceptions.contains(name) || allowsSome(caller, operation, type);
        }

        @Override
        public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return exceptions.contains(name) || allowsSome(caller, operation, type);
        }

        @Override
        public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
            return operation != AclOperation.CREATE;
        }

        @Override
        public int operations(Caller caller, ResourceType type, String name) {
            return 0;
        }
    }
}
