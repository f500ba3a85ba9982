// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {
    private static Map<String, String> minimal() {
        return new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "3",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://localhost:0,CONTROLLER://localhost:9093",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "controller.quorum.bootstrap.servers", "localhost:9093",
                "log.dirs", "/somewhere"));
    }

    @Test
    void defaultsFollowTheLogDirectory() {
        ServerConfig config = ServerConfig.of(minimal());
        assertThat(config.nodeId()).isEqualTo(3);
        assertThat(config.metadataDirectory()).isEqualTo(Path.of("/somewhere"));
        assertThat(config.walPath()).isEqualTo(Path.of("/somewhere/wal/block.wal"));
        assertThat(config.storageUri()).isEqualTo("file:///somewhere/objects");
        assertThat(config.httpListener()).isEqualTo("127.0.0.1:8080");
        assertThat(config.clientListeners()).hasSize(1);
        assertThat(config.advertisedListeners(Map.of("PLAINTEXT", 4711)))
                .singleElement()
                .satisfies(endpoint -> {
                    assertThat(endpoint.host()).isEqualTo("localhost");
                    assertThat(endpoint.port()).isEqualTo(4711);
                });
    }

    @Test
    void emptyRackIsNoRack() {
        Map<String, String> values = minimal();
        values.put("broker.rack", "");
        assertThat(ServerConfig.of(values).kafka().rack()).isEmpty();
        values.put("broker.rack", "a");
        assertThat(ServerConfig.of(values).kafka().rack()).contains("a");
    }

    @Test
    void anUnknownKeyIsRejectedWithTheNearestOne() {
        assertRejected("log.retention.houres", "1", "did you mean 'log.retention.hours'");
        assertRejected("wal.capacity.byte", "1", "did you mean 'wal.capacity.bytes'");
    }

    @Test
    void aKeyThatResemblesNothingGetsNoSuggestion() {
        assertRejected(
                "storage.bucket.name",
                "x",
                "'storage.bucket.name' is not a configuration key; see docs/reference/configuration.md");

        Map<String, String> values = minimal();
        values.put("confluent.support.metrics.enable", "true");
        values.put("foo.bar", "1");
        assertThat(ServerConfig.of(values).notes())
                .containsExactly("Ignoring unknown configuration keys: confluent.support.metrics.enable, foo.bar");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "logs.dir", "bootstrap.servers", "client.id", "retention.ms", "cleanup.policy", "replication.factor",
                "security.protocol", "sasl.mechanism", "group.id", "ssl.keystore.filename", "num.io.thread", "port",
                "heap.opts", "cluster.id", "advertised.host.name", "listener.name.secure.max.connection"
            })
    void warnsOfAStrayKey(String key) {
        Map<String, String> values = minimal();
        values.put(key, "1");

        assertThat(ServerConfig.of(values).notes()).singleElement().asString().contains(key);
    }

    @Test
    void rejectsMisspellingsThatEndangerDataOrAccess() {
        assertRejected("log.retention.days", "90", "did you mean 'log.retention.");
        assertRejected("authoriser.class.name", "x", "did you mean 'authorizer.class.name'");
        assertRejected("ssl.clients.auth", "required", "did you mean 'ssl.client.auth'");
        assertRejected("storge.uri", "s3://b", "did you mean 'storage.uri'");
        Map<String, String> withoutDirectory = minimal();
        withoutDirectory.remove("log.dirs");
        assertRejected(withoutDirectory, "logs.dir", "/data", "did you mean 'log.dir'");
    }

    @Test
    void rejectsTheAuthorizerForZooKeeper() {
        assertThat(ServerConfig.of(minimal()).authorizer()).isEmpty();
        assertRejected(
                "authorizer.class.name",
                "kafka.security.authorizer.AclAuthorizer",
                "Set it to Kafka's org.apache.kafka.metadata");
        Map<String, String> values = withAuthorizer();
        values.put("super.users", "User:CN=admin,O=us; User:root;");
        assertThat(ServerConfig.of(values).authorizer().orElseThrow())
                .isEqualTo(new AuthorizerSettings(Set.of("User:CN=admin,O=us", "User:root"), false));
    }

    @Test
    void rejectsSuperUsersWhoWouldBeNobody() {
        assertRejected(withAuthorizer(), "super.users", "root", "Use User:root");
        assertRejected(withAuthorizer(), "super.users", "User:a,User:b", "Separate principals with ';'");
        assertRejected(withAuthorizer(), "allow.everyone.if.no.acl.found", "yes", "must be true or false");
        assertRejected("super.user", "User:a", "did you mean 'super.users'");
    }

    @Test
    void rejectsControllersThatWouldRejectEachOther() {
        String others = "localhost:9093,two:9093,three:9093";
        assertRejected(withAuthorizer(), "controller.quorum.bootstrap.servers", others, "User:ANONYMOUS");
        Map<String, String> values = withAuthorizer();
        values.put("controller.quorum.bootstrap.servers", others);
        values.put("super.users", "User:ANONYMOUS");
        assertThat(ServerConfig.of(values).authorizer()).isPresent();
    }

    @Test
    void warnsOnceOfKeysThatAreIgnoredForTheSameReason() {
        Map<String, String> values = minimal();
        values.putAll(Map.of("num.io.threads", "8", "queued.max.requests", "500", "metric.reporters", ""));
        assertThat(ServerConfig.of(values).notes())
                .singleElement()
                .asString()
                .startsWith("num.io.threads, queued.max.requests have no effect: ");
    }

    @Test
    void warnsOfSuperUsersWithoutAnAuthorizer() {
        Map<String, String> values = minimal();
        values.put("super.users", "User:root");
        assertThat(ServerConfig.of(values).notes())
                .singleElement()
                .asString()
                .contains("super.users has no effect without authorizer.class.name");
    }

    @Test
    void warnsOfAStaticCordon() {
        Map<String, String> values = minimal();
        values.put("cordoned.log.dirs", "*");
        assertThat(ServerConfig.of(values).notes())
                .singleElement()
                .asString()
                .contains("cordoned.log.dirs has no effect in this file");
    }

    private static Map<String, String> withAuthorizer() {
        Map<String, String> values = minimal();
        values.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        return values;
    }

    @Test
    void aFileOfKafka3IsTakenWithAWordAboutWhatHasNoEffect() {
        Map<String, String> values = minimal();
        values.remove("controller.quorum.bootstrap.servers");
        values.put("controller.quorum.voters", "3@one:9093,4@two:9094");
        values.put("inter.broker.protocol.version", "3.9-IV0");
        values.put("log.message.format.version", "3.0-IV1");
        values.put("zookeeper.connect", "localhost:2181");
        values.put("log.dirs", "/first,/second");
        values.put("remote.log.storage.system.enable", "true");
        values.put("advertised.listeners", "PLAINTEXT://0.0.0.0:9092");

        ServerConfig config = ServerConfig.of(values);

        assertThat(config.quorum().bootstrapServers()).containsExactly("one:9093", "two:9094");
        assertThat(config.quorum().firstVoters())
                .containsExactly(
                        new QuorumSettings.VoterAddress(3, "one", 9093),
                        new QuorumSettings.VoterAddress(4, "two", 9094));
        assertThat(config.dataDirectory()).isEqualTo(Path.of("/first"));
        assertThat(config.notes())
                .hasSize(6)
                .anyMatch(note -> note.contains("inter.broker.protocol.version") && note.contains("remove it"))
                .anyMatch(note -> note.contains("log.dirs lists 2 directories") && note.contains("/first"))
                .anyMatch(note -> note.contains("advertised.listeners"));
        values.put("controller.quorum.voters", "4@two:9094");
        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("does not include node 3");
    }

    @Test
    void reportsWhatAZooKeeperConfigurationLacks() {
        assertThatThrownBy(() -> ServerConfig.of(Map.of("broker.id", "1", "zookeeper.connect", "localhost:2181")))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("process.roles, node.id");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners | PLAINTEXT//localhost:9092 | PLAINTEXT//localhost:9092', which is not in the format NAME://host:port",
                "listeners | PLAINTEXT://localhost | which is not in the format NAME://host:port",
                "listeners | PLAINTEXT://a:1;CONTROLLER://a:2 | separate listeners with commas",
                "listeners | PLAINTEXT://*:9092 | use PLAINTEXT://:9092",
                "listeners | PLAINTEXT://localhost:99092 | the maximum port number is 65535",
                "listeners | PLAINTEX://localhost:9092 | did you mean PLAINTEXT?",
                "advertised.listeners | OUTSIDE://host:9092 | add OUTSIDE:PLAINTEXT to listener.security.protocol.map",
                "listener.name.secure.ssl.keystor.location | /x | did you mean 'listener.name.secure.ssl.keystore.location'?",
                "listener.name.SECURE.ssl.client.auth | required | in lowercase: 'secure'",
                "inter.broker.listener.name | CONTROLLER | is not one of the broker listeners",
                "http.listener | 8080 | http.listener=8080 is not in the format host:port",
                "http.listener | ftp://localhost:8080 | is not in the format host:port",
                "http.listener | localhost:80800 | the maximum port number is 65535",
                "node.id | \"3\" | node.id: Not a number of type INT (remove the quotation marks)",
                "num.partitions | 3 # three | a comment must be on its own line",
                "storage.upload.bytes | 64MB | use a number without a unit",
            })
    void aWrongValueIsNamedWithItsCause(String key, String value, String hint) {
        assertRejected(key, value, hint);
    }

    @Test
    void theHttpListenerMayStandForAllAddresses() {
        for (String any : new String[] {"*:8080", ":8080", "0.0.0.0:8080"}) {
            Map<String, String> values = minimal();
            values.put("http.listener", any);
            assertThat(ServerConfig.of(values).httpListener()).isEqualTo("0.0.0.0:8080");
        }
    }

    @Test
    void wrongValuesNameTheKey() {
        assertRejected("num.partitions", "many", "num.partitions");
        assertRejected("process.roles", "brooker", "process.roles");
        assertRejected("process.roles", "broker", "must not contain a value appearing in the 'listeners'");
        assertRejected("process.roles", "controller", "must only contain KRaft controller listeners");
        assertRejected("controller.listener.names", "OTHER", "appearing in the 'listeners' configuration");
        assertRejected("controller.quorum.bootstrap.servers", "", "controller.quorum.bootstrap.servers must contain");
        assertRejected("cache.tail.bytes", "100000000", "wal.capacity.bytes");
    }

    @Test
    void theLanesFitIntoTheTailCache() {
        WalSettings both = ServerConfig.of(minimal()).wal();
        assertThat(both.lanes()).containsExactly("block", "s3");
        assertThat(both.defaultLane()).isEqualTo("block");
        assertThat(both.s3CapacityBytes()).isEqualTo(256L << 20);

        Map<String, String> small = minimal();
        small.put("cache.tail.bytes", Long.toString(600L << 20));
        assertThat(ServerConfig.of(small).wal().s3CapacityBytes()).isEqualTo(24L << 20);
        small.put("wal.s3.capacity.bytes", Long.toString(25L << 20));
        assertThatThrownBy(() -> ServerConfig.of(small)).hasMessageContaining("wal.s3.capacity.bytes");
        small.put("wal.lanes", "s3");
        small.put("wal.lane", "s3");
        assertThat(ServerConfig.of(small).wal().runs("block")).isFalse();

        small.put("wal.lane", "block");
        assertThatThrownBy(() -> ServerConfig.of(small))
                .hasMessageContaining("wal.lane=block is not listed in wal.lanes=s3");

        assertRejected("wal.lanes", "block,tape", "tape");
        assertRejected("wal.lane", "tape", "tape");
    }

    @Test
    void timesThatNeverEndAreTaken() {
        Map<String, String> values = minimal();
        values.put("connections.max.idle.ms", "-1");
        values.put("log.retention.hours", "-1");

        assertThat(ServerConfig.of(values).connectionsMaxIdleMs()).isGreaterThan(3_000_000_000_000L);
        assertRejected("log.retention.hours", "0", "Use -1 to retain records forever");
        assertRejected("log.roll.hours", "0", "log.roll.hours");
        assertRejected("broker.session.timeout.ms", "0", "broker.session.timeout.ms");
        assertRejected("broker.heartbeat.interval.ms", "-1", "broker.heartbeat.interval.ms");
    }

    private static void assertRejected(String key, String value, String hint) {
        assertRejected(minimal(), key, value, hint);
    }

    private static void assertRejected(Map<String, String> values, String key, String value, String hint) {
        values.put(key, value);
        assertThatThrownBy(() -> ServerConfig.of(values))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.INVALID))
                .hasMessageContaining(hint);
    }

    @Test
    void theRegistryListenerUsesTlsIfTheHttpListenerDoes() {
        Map<String, String> values = minimal();
        assertThat(ServerConfig.of(values).registryListener()).isEmpty();
        values.put("registry.listener", ":8081");
        assertThat(ServerConfig.of(values).registryListener()).isEqualTo("0.0.0.0:8081");
        assertThat(ServerConfig.of(values).isRegistrySecured()).isFalse();
        values.put("http.listener", "https://:8443");
        assertThat(ServerConfig.of(values).isRegistrySecured()).isTrue();
        values.put("registry.listener", "http://:8081");
        assertThatThrownBy(() -> ServerConfig.of(values)).hasMessageContaining("must use TLS");
    }

    @Test
    void theSchemeOfTheHttpListenerSpecifiesWhetherItSpeaksTls() {
        Map<String, String> values = minimal();
        values.put("http.listener", "https://:8443");
        assertThat(ServerConfig.of(values).httpListener()).isEqualTo("0.0.0.0:8443");
        assertThat(ServerConfig.of(values).isHttpSecured()).isTrue();
        values.put("http.listener", "http://localhost:8080");
        assertThat(ServerConfig.of(values).httpListener()).isEqualTo("localhost:8080");
        assertThat(ServerConfig.of(values).isHttpSecured()).isFalse();
    }
}
