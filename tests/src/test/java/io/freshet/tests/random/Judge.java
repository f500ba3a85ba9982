// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.command.local.LocalCluster;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.repair.LostRecords;
import io.freshet.tests.kit.Incidents;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;

/** Damages an object after the workload, repairs it as an operator would, and checks the outcome. Used by one thread. */
final class Judge implements Closeable {
    /** Nodes may log errors while their store is damaged, but must not exit or leak. */
    private static final String LOGGED_ERROR = "\\A\\S+: [^\\n]*ERROR (?![^\\n]*(LEAK|Uncaught))";

    private static final Pattern REMEDY = Pattern.compile(
            "bin/freshet storage (claim --bucket \\S+ --cluster-id \\S+ --accept-loss \\d+|end-wal \\S+ --accept-loss --bucket '\\S+')");

    private final Plan plan;
    private final Damage damage;
    private final Cluster cluster;
    private final Target target;
    private final Report report;
    private final Path directory;
    private final String storeUri;
    private final String backupUri;
    private final Closeable credentials = Commands.useCredentials();
    private final List<OpenStore> stores;
    private final OpenStore backup;
    private final Health health;
    private final RareObjects rare;

    /** @param servers the object store, followed by those of the express WAL */
    Judge(Plan plan, Damage damage, Cluster cluster, Target target, List<Store> servers, Path directory)
            throws IOException {
        this.plan = plan;
        this.damage = damage;
        this.cluster = cluster;
        this.target = target;
        this.directory = directory;
        report = target.report();
        storeUri = servers.get(0).uri();
        backupUri = Files.createDirectories(directory.resolve("backup")).toUri().toString();
        stores = servers.stream().map(server -> OpenStore.open(server.uri())).toList();
        backup = OpenStore.open(backupUri);
        health = new Health(cluster, target);
        rare = new RareObjects(damage);
    }

    /** Must precede the restart that ends the background tasks. */
    void prepare() throws Exception {
        rare.prepare(target, stores);
    }

    void run(Traffic traffic) throws Exception {
        health.awaitHealthy("without damage");
        if (damage.place() == Damage.Place.NOWHERE) {
            return;
        }
        rare.create(cluster, target, stores);
        List<Ledger> ledgers = new ArrayList<>(traffic.freeze());
        ledgers.add(rare.ledger);
        Contents contents = new Contents(target, ledgers);
        if (damage.place() == Damage.Place.STORE) {
            judgeStore(contents);
        } else {
            judgeBackup(contents, traffic.events);
        }
    }

    private void judgeStore(Contents contents) throws Exception {
        if (damage.usesBackup()) {
            backUp();
        }
        String key = damageStore(contents);
        boolean needsRestart;
        try (Tasks clients = new Tasks(report)) {
            Tasks.Action checkReaders = contents.startReaders(target, clients);
            target.retry(
                    clients,
                    "transactions",
                    () -> target.admin().listTransactions().all().get());
            target.retry(clients, "schema registry", () -> rare.readSchemas(cluster));
            health.awaitVerdict(clients);
            needsRestart = health.repairing(() -> repair(key, contents)) || !damage.isCold();
            target.await(Target.TIMEOUT)
                    .untilAsserted(() -> assertThat(target.waits().longerThan(Duration.ZERO))
                            .as("clients that fail after the repair")
                            .isEmpty());
            checkReaders.run();
            health.awaitHealthy("after the repair");
        } finally {
            reportIncidents(LOGGED_ERROR);
        }
        if (needsRestart) {
            stopNodes();
            cluster.ids().forEach(cluster::start);
            cluster.awaitReady();
            contents.verifyRecords(target, "after the next restart");
        }
        verifyService(cluster, target, health, contents);
        Commands.storage("fsck", "--http", cluster.http(1)).expect(0);
        if (damage.usesBackup() || damage.kind() != Damage.Kind.DATA) {
            backUp(); // reads the objects that no client needs, such as the mirror
        }
    }

    /** Returns the key of the object, with the nodes running. */
    private String damageStore(Contents contents) throws Exception {
        Set<Damage.StoredObject> spared = damage.kind() == Damage.Kind.WAL ? fillWal() : new HashSet<>();
        if (damage.kind() == Damage.Kind.DATA) {
            spared.addAll(damage.candidates(stores));
            Set<String> live = liveKeys();
            spared.removeIf(object -> live.contains(object.key()));
        }
        if (damage.isCold() && damage.kind() == Damage.Kind.WAL) {
            cluster.ids().forEach(cluster::kill); // after a clean shutdown, no WAL is needed
        } else if (damage.isCold()) {
            stopNodes();
        }
        reportIncidents();
        Damage.StoredObject object = damage.choose(damage.candidates(stores).stream()
                .filter(each -> !spared.contains(each))
                .toList());
        report.outcome(damage.apply(object));
        if (damage.isCold()) {
            startDamaged(object, contents);
        }
        return object.key();
    }

    private void stopNodes() {
        for (int id = cluster.ids().size(); id > 0; id--) {
            if (id == 1 && cluster.voters().size() > 1) {
                cluster.kill(id); // without a quorum, its last upload could only time out
            } else {
                cluster.stop(id);
            }
        }
    }

    /** Returns the slots to spare: those of other topics, and the last ones, whose loss cannot be distinguished from an earlier crash. */
    private Set<Damage.StoredObject> fillWal() throws Exception {
        var earlier = damage.candidates(stores);
        rare.write(target);
        var middle = damage.candidates(stores);
        rare.write(target);
        return damage.candidates(stores).stream()
                .filter(object -> ObjectKeys.slot(object.key()).isPresent()
                        && (earlier.contains(object) || !middle.contains(object)))
                .collect(Collectors.toSet());
    }

    private Set<String> liveKeys() throws IOException {
        Set<String> keys = new HashSet<>();
        long after = -1;
        JsonNode page;
        do {
            page = Commands.get(cluster, "/api/storage/objects?after=" + after);
            for (JsonNode object : page.required("objects")) {
                after = object.required("objectId").asLong();
                keys.add(ObjectKeys.dataKey(after));
            }
        } while (page.required("hasMore").asBoolean());
        return keys;
    }

    /** A node may reject the store only if its error says how to start it. */
    private void startDamaged(Damage.StoredObject object, Contents contents) throws Exception {
        Set<String> followed = new HashSet<>();
        cluster.ids().forEach(cluster::start);
        for (int attempt = 0; ; attempt++) {
            try {
                cluster.awaitReady();
                return;
            } catch (AssertionError rejection) {
                List<Integer> exited = cluster.crashed();
                if (exited.isEmpty() || attempt == 2 * cluster.ids().size()) {
                    throw rejection;
                }
                for (int id : exited) {
                    cluster.node(id).awaitExit();
                    String error = cluster.node(id).output().replaceFirst("(?ms).*^freshet: ", "");
                    // A flipped version number looks like a later format.
                    boolean deletes = damage.kind() == Damage.Kind.META
                            && damage.effect() == Damage.Effect.FLIP
                            && error.contains(object.key())
                            && error.contains("delete it");
                    Matcher remedy = REMEDY.matcher(error);
                    boolean hasCommand = remedy.find();
                    if (!deletes && !hasCommand) {
                        throw rejection;
                    }
                    if (deletes && followed.add("delete")) {
                        object.delete();
                        report.outcome("the start needed its deletion");
                    }
                    if (hasCommand && followed.add(remedy.group(1))) {
                        runRemedy(remedy.group(1).replace("'", ""), contents);
                    }
                    cluster.start(id);
                }
            }
        }
    }

    private void runRemedy(String command, Contents contents) throws IOException {
        boolean endsWal = command.startsWith("end-wal");
        String[] arguments = command.split(" ", -1);
        JsonNode result = Commands.storage(arguments).expect(0).json();
        report.outcome("the start needed " + arguments[0]);
        if (endsWal) {
            assertThat(plan.servers().wal())
                    .as("the WAL that loses records with one object")
                    .isEqualTo("s3");
            long slots = result.required("slotsBehind").asLong() + 1;
            contents.truncate(rare.ledger.partitions.get(0), rare.ledger.endOffset(0) - slots);
        } else {
            assertThat(damage.effect())
                    .as("damage that looks like an older copy of the store")
                    .isEqualTo(Damage.Effect.DELETE);
        }
    }

    /** Returns whether the command found anything. */
    private boolean repair(String key, Contents contents) throws IOException {
        boolean isLiveData = liveKeys().contains(key);
        List<String> arguments =
                new ArrayList<>(List.of("repair", "--http", cluster.http(1), "--deep", "--accept-loss"));
        if (damage.usesBackup()) {
            arguments.addAll(List.of("--from", backupUri));
        }
        Commands.Result result = Commands.storage(arguments.toArray(String[]::new));
        if (!result.json().path("damagedTables").isEmpty()
                && damage.kind() == Damage.Kind.TABLE
                && !damage.usesBackup()) {
            result.expect(1);
            rare.dropTable(cluster);
            report.outcome("the table had no copy and was dropped");
            Commands.storage(arguments.toArray(String[]::new)).expect(0);
        } else {
            result.expect(0);
        }
        Files.writeString(directory.resolve("repair.json"), result.json().toPrettyString());
        List<String> named = result.json().required("objects").findValuesAsText("key");
        List<LostRecords> lost = Commands.lost(result.json());
        report.outcome("repair listed " + named.size() + " objects and " + describe(lost));
        contents.lose(lost);
        if (isLiveData) {
            assertThat(named).as("objects that repair listed").containsExactly(key);
        }
        if (!isLiveData || backup.stat(key).isPresent()) {
            assertThat(lost)
                    .as("lost offsets, although all records had an intact copy")
                    .isEmpty();
        }
        return !named.isEmpty();
    }

    private void judgeBackup(Contents contents, Ledger uploaded) throws Exception {
        backUp();
        target.create("second-point", 1, Map.of());
        target.await(Target.TIMEOUT).until(() -> backUp().required("points").size() > 1);
        Damage.StoredObject object = damage.choose(damage.candidates(List.of(backup)));
        report.outcome(damage.apply(object));
        report.step("verification of the backup", () -> {
            JsonNode found = Commands.storage("backup", "--to", backupUri, "--verify")
                    .expect(1)
                    .json();
            // The points that depend on the object are listed as unusable.
            assertThat(found.required("damaged"))
                    .filteredOn(each -> !each.path("problem").asText().equals("unusable"))
                    .extracting(each -> each.required("key").asText())
                    .containsExactly(object.key());
            report.outcome("verification listed it");
        });
        if (damage.usesBackup()) {
            report.step("restore", () -> restore(contents, uploaded));
        }
        Commands.storage("backup", "--to", backupUri, "--verify", "--bucket", storeUri)
                .expect(0);
        Commands.storage("backup", "--to", backupUri, "--verify").expect(0);
        backUp();
        report.outcome("the backup is intact again");
    }

    /** Restores onto one node, while the original cluster runs. */
    private void restore(Contents contents, Ledger uploaded) throws Exception {
        Path home = directory.resolve("restored");
        try (Cluster restored = Cluster.of(home, 1)
                .settings(RandomWorkload.SETTINGS)
                .settings(Map.of("storage.compaction.enable", "false"))
                .formattedBy(arguments -> {})
                .prepare()) {
            Commands.Result result = Commands.storage(
                            "restore",
                            "--config",
                            restored.propertiesFile(1).toString(),
                            "--from",
                            backupUri,
                            "--accept-loss",
                            "--initial-controllers",
                            "1@localhost:" + LocalCluster.read(home).node(1).controllerPort())
                    .expect(0, 3);
            Files.writeString(directory.resolve("restore.json"), result.json().toPrettyString());
            JsonNode found = result.json().required("backup");
            List<LostRecords> lost = Commands.lost(found);
            report.outcome("restore exited with " + result.code() + " and " + describe(lost));
            if (!lost.isEmpty()
                    || uploaded.partitions.stream()
                            .anyMatch(each -> found.required("endOffsets")
                                            .path(each.toString())
                                            .asLong()
                                    < uploaded.endOffset(each.partition()))) {
                result.expect(3);
            }
            contents.restore(found);
            boolean isEarlier = result.code() == 3
                    && (damage.kind() == Damage.Kind.MIRROR || damage.kind() == Damage.Kind.SNAPSHOT);
            if (isEarlier) {
                contents.rewind(found);
            }
            restored.start(1);
            restored.awaitReady();
            try (Target copy = Target.of(List.of(restored.node(1)), report);
                    Health status = new Health(restored, copy)) {
                contents.verifyRecords(copy, "after the restore");
                for (Node broker : copy.admin()
                        .describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                        .nodes()
                        .get()) {
                    if (broker.id() != 1) {
                        copy.admin().unregisterBroker(broker.id()).all().get();
                    }
                }
                if (found.required("damaged").toString().contains("freshet table resume")) {
                    rare.resumeTable(restored);
                }
                if (isEarlier) {
                    status.awaitHealthy("after the restore");
                } else {
                    verifyService(restored, copy, status, contents);
                }
            }
        }
    }

    private void verifyService(Cluster nodes, Target brokers, Health status, Contents contents) {
        report.step("offsets", () -> contents.verifyOffsets(brokers));
        report.step("new records", () -> contents.verifyUsable(brokers, plan.orders()));
        report.step("schemas and tables", () -> rare.verify(nodes, brokers));
        status.awaitHealthy("at the end");
    }

    private JsonNode backUp() throws IOException {
        return Commands.storage("backup", "--bucket", storeUri, "--to", backupUri)
                .expect(0)
                .json();
    }

    private static String describe(List<LostRecords> lost) {
        return lost.stream()
                        .mapToLong(range -> range.endOffset() - range.startOffset())
                        .sum() + " lost offsets of "
                + lost.stream()
                        .map(range -> range.partition().replaceAll("-\\d+$", ""))
                        .distinct()
                        .toList();
    }

    private void reportIncidents(String... expected) {
        Incidents.takeExcept(expected).stream().limit(5).forEach(report::fail);
    }

    @Override
    public void close() throws IOException {
        health.close();
        stores.forEach(OpenStore::close);
        backup.close();
        credentials.close();
    }
}
