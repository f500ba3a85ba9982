// SPDX-License-Identifier: Apache-2.0
package kafka.server;

import static java.util.Objects.requireNonNull;

import io.freshet.oracle.HarnessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;
import kafka.utils.Logging;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.provider.Arguments;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Takes the place of Kafka's class of this name, from which its older tests get controller and brokers: the class path has this one
 * first. Its methods have the names that Scala's compiler gives.
 */
@NullMarked
public abstract class QuorumTestHarness implements Logging {
    /** Includes the parameters of the test. */
    private String testName = "";

    private @Nullable HarnessCluster cluster;
    private String logIdent = "";

    @BeforeEach
    public void setUp(TestInfo info) {
        testName = info.getDisplayName().replace("\"", ""); // JUnit 6 puts them in quotes
        int transactionVersion = testName.contains("isTV2Enabled=false") ? 1 : 2;
        cluster = new HarnessCluster(kraftControllerConfigs(info).head(), transactionVersion, firstUsers());
    }

    private List<String> firstUsers() {
        List<String> users = new ArrayList<>();
        addFormatterSettings(new Formatter() {
            @Override
            public Formatter setScramArguments(List<String> arguments) {
                users.addAll(arguments);
                return this;
            }
        });
        return users;
    }

    @AfterEach
    public void tearDown() {
        if (cluster != null) {
            cluster.close();
        }
        System.clearProperty("java.security.auth.login.config");
    }

    /** For tests to override. */
    public void addFormatterSettings(Formatter formatter) {}

    /** For tests to override. */
    public Seq<Properties> kraftControllerConfigs(TestInfo info) {
        return CollectionConverters.asScala(List.of(new Properties()));
    }

    public SecurityProtocol controllerListenerSecurityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    public ControllerServer controllerServer() {
        return requireNonNull(cluster).controller();
    }

    public Seq<ControllerServer> controllerServers() {
        return CollectionConverters.asScala(List.of(controllerServer()));
    }

    public KafkaBroker createBroker(KafkaConfig config, Time time, boolean isToStart, Option<String> threadNames) {
        KafkaBroker broker = requireNonNull(cluster).broker(config);
        if (isToStart) {
            broker.startup();
        }
        return broker;
    }

    public Time createBroker$default$2() {
        return Time.SYSTEM;
    }

    public boolean createBroker$default$3() {
        return true;
    }

    public Option<String> createBroker$default$4() {
        return Option.empty();
    }

    public Option<GroupProtocol> maybeGroupProtocolSpecified() {
        return OptionConverters.toScala(Stream.of(GroupProtocol.values())
                .filter(protocol -> testName.contains("groupProtocol=" + protocol.name.toLowerCase(Locale.ROOT)))
                .findFirst());
    }

    public GroupProtocol groupProtocolFromTestParameters() {
        return maybeGroupProtocolSpecified().get();
    }

    public static Stream<Arguments> getTestGroupProtocolParametersAll() {
        return Stream.of(Arguments.of("classic"), Arguments.of("consumer"));
    }

    public static Stream<Arguments> getTestGroupProtocolParametersClassicGroupProtocolOnly() {
        return Stream.of(Arguments.of("classic"));
    }

    public static Stream<Arguments> getTestGroupProtocolParametersConsumerGroupProtocolOnly() {
        return Stream.of(Arguments.of("consumer"));
    }

    @Override
    public String logIdent() {
        return logIdent;
    }

    @Override
    public void logIdent_$eq(String value) {
        logIdent = value;
    }
}
