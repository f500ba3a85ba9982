// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.FreshetVersion;
import io.freshet.tests.kit.FreshetProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** What an operator does with the cluster, with the commands of the manual. */
final class Operations implements AutoCloseable {
    static final String UNDELETED = "drafts";

    private final Site site;
    private final Journal journal;
    private @Nullable Process backup;

    Operations(Site site, Journal journal) {
        this.site = site;
        this.journal = journal;
    }

    /** Upgrades the cluster, and starts its backup. */
    void upgrade(CheckedRound load) throws Exception {
        for (int id : Site.VOTERS) {
            journal.disturb("upgrade " + id, () -> {
                site.cluster().stop(id);
                site.cluster().install(id, FreshetProcess.distribution());
                site.start(List.of(id));
                load.awaitProgress();
            });
        }
        site.run("kafka-features.sh KAFKA upgrade --feature freshet.version=" + FreshetVersion.SUPPORTED.newest());
        site.run(
                "kafka-configs.sh KAFKA --entity-type brokers --entity-default --alter --add-config undo.retention.ms=300000");
        backup = site.spawn("backup", site.command(FreshetProcess.distribution(), backupCommand() + " --follow"));
    }

    private String backupCommand() {
        return "freshet storage backup --keep 5m --bucket "
                + site.stores().proxy().uri(Site.BUCKET) + " --to " + backupUri();
    }

    private String backupUri() {
        return site.stores().server().uri("backup");
    }

    void addBroker() throws Exception {
        journal.disturb("add a broker", () -> {
            site.cluster().install(Site.EXTRA_BROKER, FreshetProcess.distribution());
            site.start(List.of(Site.EXTRA_BROKER));
            Site.eventually("partitions on the new broker").until(this::isExtraBrokerLeading);
        });
    }

    void removeBroker() throws Exception {
        journal.disturb("remove a broker", () -> {
            site.run("freshet broker drain " + Site.EXTRA_BROKER + " KAFKA");
            Site.eventually("the drain").until(() -> !isExtraBrokerLeading());
            site.cluster().stop(Site.EXTRA_BROKER);
            try (Admin admin = site.administrator().admin()) {
                Site.eventually("the end of its session")
                        .untilAsserted(() ->
                                admin.unregisterBroker(Site.EXTRA_BROKER).all().get());
            }
        });
    }

    private boolean isExtraBrokerLeading() throws Exception {
        try (Admin admin = site.administrator().admin()) {
            return admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> partition.leader().id() == Site.EXTRA_BROKER);
        }
    }

    void deleteAndUndelete() throws Exception {
        site.administrator().createTopic(UNDELETED, 3, Map.of());
        try (var producer = site.application().producer(Map.of())) {
            for (int i = 0; i < 999; i++) {
                producer.send(
                        new ProducerRecord<>(UNDELETED, i % 3, null, Utils.utf8("draft " + i)), (sent, error) -> {});
            }
        }
        Map<String, String> before = Contents.of(site.application(), UNDELETED);
        journal.note("delete and undelete " + UNDELETED);
        site.run("kafka-topics.sh KAFKA --delete --topic " + UNDELETED);
        site.run("freshet topic undelete " + UNDELETED + " KAFKA");
        assertThat(Contents.of(site.application(), UNDELETED)).hasSize(999).isEqualTo(before);
    }

    void verifyStoredData() throws Exception {
        for (String table : List.of(Applications.APPEND_TABLE, Applications.UPSERT_TABLE)) {
            Site.eventually("the last commit of " + table)
                    .untilAsserted(() ->
                            assertThat(site.get(1, "/api/tables/" + table)).containsPattern("\"waiting\":0\\b"));
            String verified = site.run("freshet table verify --topic " + table + " KAFKA --http "
                    + site.cluster().http(1));
            System.out.print(verified);
            assertThat(verified).contains("+ 0 dead letters + 0 skipped + 0 gaps + 0 lost");
        }
        for (int id : Site.VOTERS) {
            System.out.print(site.run(
                    "freshet storage fsck --deep ADMIN --http " + site.cluster().http(id)));
        }
    }

    /** Stops the cluster, deletes its volumes and its store, and restores the backup into new ones. */
    void restore(List<String> topics) throws Exception {
        Map<String, Map<String, String>> before = new HashMap<>();
        topics.forEach(topic -> before.put(topic, Contents.of(site.application(), topic)));
        assertThat(backup != null && backup.isAlive()).as("the backup runs").isTrue();
        assertThat(Files.readAllLines(site.log("backup")))
                .filteredOn(line -> line.contains("Wrote the point"))
                .hasSizeGreaterThan(3);
        close();
        journal.disturb("restore", () -> {
            Faults.last(Site.UPLOAD_AND_MIRROR);
            site.run(backupCommand());
            Site.VOTERS.forEach(site.cluster()::kill);
            Utils.delete(site.stores().directory().resolve(Site.BUCKET).toFile());
            Map<String, String> settings = Map.of(
                    "storage.uri",
                    site.stores().create("restored"),
                    "wal.takeover.path",
                    Files.createDirectories(site.directory().resolve("new-wals")) + "/{broker}.wal");
            for (int id : Site.VOTERS) {
                restoreNode(id, settings);
            }
            site.start(Site.VOTERS);
        });
        topics.forEach(
                topic -> assertThat(Contents.of(site.application(), topic).equals(before.get(topic)))
                        .as(topic)
                        .isTrue());
        System.out.println(
                "restore: " + before.values().stream().mapToInt(Map::size).sum() + " records of " + topics.size()
                        + " topics are unchanged");
    }

    private void restoreNode(int id, Map<String, String> settings) throws IOException, InterruptedException {
        Utils.delete(site.cluster().dataDirectory(id).toFile());
        configure(id, settings);
        site.run("freshet storage restore --config " + site.cluster().propertiesFile(id) + " --from " + backupUri());
    }

    private void configure(int id, Map<String, String> settings) throws IOException {
        Files.write(
                site.cluster().propertiesFile(id),
                settings.entrySet().stream().map(Object::toString).toList(),
                StandardOpenOption.APPEND);
    }

    @Override
    public void close() {
        if (backup != null) {
            backup.destroyForcibly().onExit().join();
        }
    }
}
