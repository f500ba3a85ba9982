// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat;
import io.freshet.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Whole servers on stores that are not theirs, or not what they left there. */
@Timeout(120)
@Slow.Storage
class StoreAdmissionIT {
    private static final long MIB = 1 << 20;

    @TempDir
    Path temp;

    @Test
    void aSecondClusterIsRejectedBeforeItWritesAnything() throws Exception {
        String first = run("first", "off", "a");
        Set<String> before = files("store");
        assertRejected("second", "off", true, first, "is not formatted");
        assertThat(temp.resolve("second/meta.properties")).doesNotExist();
        String second = MetadataFormat.newClusterId(Randomness.secure());
        MetadataFormat.format(temp.resolve("second"), second, 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        for (String mirror : List.of("off", "async")) {
            assertRejected("second", mirror, false, first, second, "storage claim");
        }
        assertThat(files("store")).isEqualTo(before);
        assertThat(run("first", "off", "b")).isEqualTo(first);
        StoreOwner owner = StoreOwner.decode(Files.readAllBytes(temp.resolve("store/meta/owner")), "the owner");
        assertThat(owner.mark().isOfEarlierRelease()).isFalse();
    }

    @Test
    void aClaimDoesNotAdmitLaterClustersWithTheSameId() throws Exception {
        String cluster = run("first", "off", "a");
        assertThat(storage("claim", "--cluster-id", cluster, "--accept-loss", "0"))
                .isZero();
        run("first", "off", "b");
        MetadataFormat.format(temp.resolve("second"), cluster, 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        assertRejected("second", "off", false, cluster, "an earlier cluster with the same ID");
    }

    @Test
    void aNewClusterWithAReusedIdDoesNotChangeTheMirror() throws Exception {
        String cluster = run("first", "async", "a");
        Set<String> before = files("store");
        MetadataFormat.format(temp.resolve("second"), cluster, 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        assertThatThrownBy(() -> BrokerServer.start(config("second", "async")).close())
                .hasMessageContaining("mirror");
        assertThat(files("store")).isEqualTo(before);
    }

    @Test
    void aNewClusterWithAReusedIdIsRejected() throws Exception {
        String cluster = run("first", "off", "a");
        Set<String> before = files("store");
        MetadataFormat.format(temp.resolve("second"), cluster, 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        assertRejected("second", "off", false, cluster, "an earlier cluster with the same ID");
        assertThat(files("store")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "async", "sync"})
    void aStoreThatIsNotMountedIsNotRecreated(String mirror) throws Exception {
        String cluster = run("data", mirror, "a");
        Files.move(temp.resolve("store"), temp.resolve("unmounted"));
        assertRejected("data", mirror, false, cluster, "may not be mounted", "orders-0");
        assertThat(temp.resolve("store")).doesNotExist();
        Files.createDirectory(temp.resolve("store")); // the mount point is there, the volume is not
        assertRejected("data", mirror, false, cluster, "may not be mounted");
        assertThat(files("store")).isEmpty();
        Files.delete(temp.resolve("store"));
        Files.move(temp.resolve("unmounted"), temp.resolve("store"));
        assertThat(run("data", mirror, "b")).isEqualTo(cluster);
    }

    /** Nothing was ever written: only the quorum knows that there is a store. */
    @ParameterizedTest
    @ValueSource(strings = {"off", "async"})
    void aClusterWithoutObjectsKnowsItsStoreToo(String mirror) throws Exception {
        String cluster;
        try (BrokerServer server = BrokerServer.startOrFormat(config("data", mirror))) {
            cluster = server.clusterId();
        }
        Files.move(temp.resolve("store"), temp.resolve("unmounted"));
        Files.createDirectory(temp.resolve("store"));
        assertRejected("data", mirror, false, cluster, "may not be mounted", "--accept-loss 0");
        assertThat(files("store")).isEmpty();
        assertThat(storage("claim", "--cluster-id", cluster, "--accept-loss", "0"))
                .isZero();
        run("data", mirror, "a");
        Files.move(temp.resolve("store"), temp.resolve("used"));
        Files.move(temp.resolve("unmounted"), temp.resolve("store"));
        assertRejected("data", mirror, false, cluster, "may not be mounted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "async"})
    void anOlderCopyOfTheStoreIsRejected(String mirror) throws Exception {
        String cluster = run("data", mirror, "a");
        copy("store", "yesterday");
        run("data", mirror, "b");
        Files.move(temp.resolve("store"), temp.resolve("today"));
        Files.move(temp.resolve("yesterday"), temp.resolve("store"));
        Set<String> before = files("store");
        assertRejected("data", mirror, false, cluster, "an older copy", "--accept-loss");
        assertThat(files("store")).isEqualTo(before);
    }

    @Test
    void aStoreWithoutAnOwnerIsClaimedByWhoKnowsItsObjects() throws Exception {
        String cluster = run("data", "off", "a");
        Files.delete(temp.resolve("store/meta/owner"));
        Files.delete(temp.resolve("data/store.owner"));
        assertRejected("other", "off", true, "data/");
        assertThat(run("data", "off", "b")).isEqualTo(cluster);
        assertThat(temp.resolve("store/meta/owner")).content().startsWith("freshet-store 1 " + cluster + " 0 ");
    }

    @Test
    void aStoreIsHandedOverOnlyWithConfirmation() throws Exception {
        String first = run("first", "async", "a");
        String second = MetadataFormat.newClusterId(Randomness.secure());
        MetadataFormat.format(temp.resolve("second"), second, 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        assertThat(storage("claim", "--cluster-id", second)).isEqualTo(1);
        assertThat(storage("claim", "--cluster-id", second, "--from", "somebody"))
                .isEqualTo(1);
        assertRejected("second", "async", false, first, second, "--from " + first);
        assertThat(storage("claim", "--cluster-id", second, "--from", first)).isZero();
        assertThat(storage("claim", "--cluster-id", second, "--from", first)).isZero();
        assertThat(run("second", "async", "b")).isEqualTo(second);
        assertRejected("first", "async", false, first, second);
    }

    @Test
    void lossIsAcceptedOnlyWithConfirmation() throws Exception {
        String cluster = run("data", "off", "a");
        run("data", "off", "b");
        run("data", "off", "b");
        for (Path object : dataObjects().subList(0, 2)) {
            Files.delete(object);
        }
        String rejection = assertRejected("data", "off", false, "--accept-loss");
        String newest = rejection.substring(rejection.lastIndexOf(' ') + 1);
        assertThat(storage("claim", "--cluster-id", cluster, "--accept-loss", newest))
                .isZero();
        assertThat(run("data", "off", "c")).isEqualTo(cluster);
    }

    @Test
    void whatIsLeftOfAStoreBecomesANewCluster() throws Exception {
        String cluster = run("data", "off", "a");
        copy("store", "yesterday");
        run("data", "off", "b");
        Files.move(temp.resolve("store"), temp.resolve("today"));
        Files.move(temp.resolve("yesterday"), temp.resolve("store"));
        assertRejected("data", "off", false, "orders-0", "fsck --rebuild --accept-loss");
        assertThat(storage(
                        "fsck",
                        "--rebuild",
                        "--accept-loss",
                        "--data",
                        temp.resolve("rebuilt").toString()))
                .isZero();
        String rebuilt = run("rebuilt", "off", "c");
        assertThat(rebuilt).isNotEqualTo(cluster);
        assertRejected("data", "off", false, cluster, rebuilt);
        assertThat(run("rebuilt", "off", "d")).isEqualTo(rebuilt);
    }

    @Test
    void aNodeStartsWithOneDamagedObject() throws Exception {
        String cluster = run("data", "async", "a");
        Path owner = temp.resolve("store/meta/owner");
        String intact = Files.readString(owner);
        String storeId = intact.split(" ", -1)[4];
        for (String damaged :
                List.of("", intact.replace(cluster, altered(cluster)), intact.replace(storeId, altered(storeId)))) {
            Files.writeString(owner, damaged);
            BrokerServer.start(config("data", "async")).close();
            assertThat(owner).hasContent(intact);
        }
        Path name = temp.resolve("store/meta/cluster");
        String intactName = Files.readString(name);
        Files.writeString(name, intactName.replace(cluster, altered(cluster)));
        run("data", "async", "b");
        Files.writeString(dataObjects().get(1), "truncated");
        Files.writeString(name, "truncated");
        BrokerServer.start(config("data", "async")).close();
        assertThat(name).hasContent(intactName);
    }

    @Test
    void aDamagedOwnerAdmitsNoOtherClusterAndNoOlderCopy() throws Exception {
        run("data", "off", "a");
        Path owner = Files.writeString(temp.resolve("store/meta/owner"), "freshet-store 2 later\n");
        assertThatThrownBy(() -> BrokerServer.start(config("data", "off")).close())
                .hasMessageContaining("newer version");
        Files.writeString(owner, "fresh");
        Files.delete(dataObjects().get(0));
        assertRejected("data", "off", false, "an older copy");
        MetadataFormat.format(
                temp.resolve("second"),
                MetadataFormat.newClusterId(Randomness.secure()),
                1,
                Uuid.randomUuid(),
                "127.0.0.1",
                9093);
        assertRejected("second", "off", false, "may belong to another cluster");
        assertThat(owner).hasContent("fresh");
    }

    @Test
    void aHigherIdOfAnotherRangeDoesNotExcuseAMissingObject() throws Exception {
        run("data", "off", "a");
        run("data", "off", "b");
        Files.delete(dataObjects().get(0));
        assertRejected("data", "off", false, "an older copy");
    }

    private static String altered(String id) {
        return (id.startsWith("0") ? "1" : "0") + id.substring(1);
    }

    /** The oldest first. */
    private List<Path> dataObjects() throws IOException {
        return Directories.walkAlive(temp.resolve("store/data")).stream()
                .filter(Files::isRegularFile)
                .sorted(Comparator.comparing(object -> object.getFileName().toString()))
                .toList();
    }

    private int storage(String command, String... words) {
        String[] all = Stream.concat(
                        Stream.of(command, "--bucket", "file://" + temp.resolve("store")), Stream.of(words))
                .toArray(String[]::new);
        return new CommandLine(new StorageCommand()).execute(all);
    }

    private String assertRejected(String directory, String mirror, boolean mayFormat, String... messages) {
        ServerConfig config = config(directory, mirror);
        FreshetException rejection = catchThrowableOfType(
                FreshetException.class,
                () -> (mayFormat ? BrokerServer.startOrFormat(config) : BrokerServer.start(config)).close());
        assertThat(rejection).hasMessageContainingAll(messages);
        assertThat(rejection.kind()).isEqualTo(ErrorKind.INVALID);
        return String.valueOf(rejection.getMessage());
    }

    /** Starts, writes one record, which is in an object when this returns, and gives the cluster's id. */
    private String run(String directory, String mirror, String value) throws Exception {
        try (BrokerServer server = BrokerServer.startOrFormat(config(directory, mirror))) {
            Map<String, Object> clients = Map.of("bootstrap.servers", server.bootstrap());
            try (Admin admin = Admin.create(clients);
                    KafkaProducer<String, String> producer =
                            new KafkaProducer<>(clients, new StringSerializer(), new StringSerializer())) {
                if (admin.listTopics().names().get(30, TimeUnit.SECONDS).isEmpty()) {
                    admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()
                            .get(30, TimeUnit.SECONDS);
                }
                producer.send(new ProducerRecord<>("orders", value)).get(30, TimeUnit.SECONDS);
            }
            return server.clusterId();
        }
    }

    private Set<String> files(String directory) throws IOException {
        return new TreeSet<>(Directories.walkAlive(temp.resolve(directory)).stream()
                .filter(Files::isRegularFile)
                .map(file -> temp.resolve(directory).relativize(file).toString())
                .toList());
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> all = Files.walk(temp.resolve(from))) {
            for (Path path : all.toList()) {
                Files.copy(path, temp.resolve(to).resolve(temp.resolve(from).relativize(path)));
            }
        }
    }

    private ServerConfig config(String directory, String mirror) {
        Map<String, String> values = new HashMap<>();
        values.put("process.roles", "broker,controller");
        values.put("node.id", "1");
        values.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("controller.quorum.bootstrap.servers", "127.0.0.1:9093");
        values.put("log.dirs", temp.resolve(directory).toString());
        values.put("storage.uri", "file://" + temp.resolve("store"));
        values.put("metadata.mirror", mirror);
        values.put("http.listener", "");
        values.put("wal.capacity.bytes", Long.toString(16 * MIB));
        values.put("storage.upload.bytes", Long.toString(4 * MIB));
        values.put("cache.tail.bytes", Long.toString(32 * MIB));
        values.put("cache.block.bytes", Long.toString(32 * MIB));
        return ServerConfig.of(values);
    }
}
