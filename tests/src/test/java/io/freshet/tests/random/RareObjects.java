// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.recovery.OpenStore;
import io.freshet.tables.cli.TableCommand;
import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.config.ConfigResource;

/** Creates the kind of objects that a seed damages, if its workload may have none, and checks what depends on them. Used by one thread. */
final class RareObjects {
    private static final String TOPIC = "rare";
    private static final String TABLE_PATH = "/iceberg/v1/namespaces/topics/tables/" + TOPIC;
    private static final int COUNT = 4;

    /** Has one record for each WAL slot or table row. */
    final Ledger ledger = new Ledger(TOPIC, 1);

    private final Damage damage;
    private final Map<Integer, String> schemas = new HashMap<>();

    RareObjects(Damage damage) {
        this.damage = damage;
    }

    /** Requires that retention runs. */
    void prepare(Target target, List<OpenStore> stores) throws Exception {
        target.create(TOPIC, 1, Map.of("retention.ms", damage.kind() == Damage.Kind.CHECKPOINT ? "1" : "-1"));
        if (damage.kind() == Damage.Kind.TABLE) {
            write(target);
        } else if (damage.kind() == Damage.Kind.CHECKPOINT) {
            write(target);
            String key = "-%016x".formatted(ledger.deleteAll(0));
            target.await(Target.TIMEOUT)
                    .until(() -> damage.candidates(stores).stream()
                            .anyMatch(object -> object.key().endsWith(key)));
        }
    }

    /** Follows the checks of the costs, which it would distort. */
    void create(Cluster cluster, Target target, List<OpenStore> stores) throws Exception {
        switch (damage.kind()) {
            case SNAPSHOT -> {
                // A repair of the mirror is the fastest way to a snapshot.
                Damage loss =
                        new Damage(Damage.Place.STORE, Damage.Kind.MIRROR, Damage.Effect.DELETE, false, false, -1);
                loss.apply(loss.choose(loss.candidates(stores)));
                Commands.storage("repair", "--http", cluster.http(1)).expect(0);
            }
            case REGISTRY -> {
                for (int i = 0; i < COUNT; i++) {
                    register(cluster);
                }
            }
            case TABLE -> {
                target.configure(
                        ConfigResource.Type.TOPIC, TOPIC, Map.of("table.enable", "true", "table.lag.ms", "1000"));
                awaitRows(cluster, target, COUNT);
            }
            default -> {}
        }
    }

    void write(Target target) throws Exception {
        try (RawProducer producer = new RawProducer(target, ledger)) {
            for (int i = 0; i < COUNT; i++) {
                producer.write(0, 1, new Plan.Batches(1, 100, "none"), new SplittableRandom(ledger.endOffset(0)));
            }
        }
    }

    private void register(Cluster cluster) throws IOException {
        String schema = "{\"type\":\"fixed\",\"name\":\"F\",\"size\":" + (schemas.size() + 1) + "}";
        int id = Commands.post(cluster, "/registry/subjects/s" + schemas.size() + "/versions", Map.of("schema", schema))
                .required("id")
                .asInt();
        assertThat(schemas.put(id, schema))
                .as("the earlier schema with the ID " + id)
                .isNull();
    }

    void readSchemas(Cluster cluster) throws IOException {
        for (var schema : schemas.entrySet()) {
            assertThat(Commands.get(cluster, "/registry/schemas/ids/" + schema.getKey())
                            .required("schema")
                            .asText())
                    .isEqualTo(schema.getValue());
        }
    }

    /** Schemas and tables have other copies, in the metadata and in the topic, so nothing of them may be lost. */
    void verify(Cluster cluster, Target target) throws Exception {
        if (damage.kind() == Damage.Kind.REGISTRY) {
            register(cluster);
            readSchemas(cluster);
        } else if (damage.kind() == Damage.Kind.TABLE) {
            awaitRows(
                    cluster,
                    target,
                    Collections.max(target.endOffsets(ledger.partitions).values()));
            Commands.run(
                            new TableCommand(),
                            "verify",
                            "--topic",
                            TOPIC,
                            "--http",
                            cluster.http(1),
                            "--bootstrap-server",
                            cluster.bootstrap())
                    .expect(0);
        }
    }

    /** The topic is then published to a new table. */
    void dropTable(Cluster cluster) throws IOException {
        Commands.delete(cluster, TABLE_PATH);
    }

    void resumeTable(Cluster cluster) throws IOException {
        Commands.run(new TableCommand(), "resume", "--topic", TOPIC, "--bootstrap-server", cluster.bootstrap())
                .expect(0);
    }

    private static void awaitRows(Cluster cluster, Target target, long rows) {
        target.await(Target.TIMEOUT)
                .alias("the table has " + rows + " rows")
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(Commands.get(cluster, TABLE_PATH).findValuesAsText("total-records"))
                                .as("rows of the table's snapshots")
                                .contains("" + rows));
    }
}
