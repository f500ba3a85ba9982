// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.command.client.BrokerCommands;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The samples since release 0.4.0, which add a deleted topic and a backup. */
@NullMarked
abstract class ReleasedBackupContract extends ReleasedExpressContract {
    /** A sample keeps its deleted topic for a year, and the oldest at least until this time. A restore restarts that period. */
    private static final Instant UNDO_EXPIRY = Instant.parse("2027-12-31T00:00:00Z");

    ReleasedBackupContract(String commit, String clusterId) {
        super(commit, clusterId);
    }

    @Test
    void theBackupIsRestoredAndTheDeletedTopicIsUndeleted() throws Exception {
        BackupFixture fixture = new BackupFixture(sample.directory());
        fixture.settings.put("log.retention.ms", "-1");
        fixture.settings.remove("undo.retention.ms");
        fixture.run("backup", "--to", fixture.uri("backup"), "--verify").success();
        fixture.restore("restored").success();
        // The sample was moved, so the backup continues without its table.
        assertThat(fixture.run("backup", "--bucket", fixture.uri("data/objects"), "--to", fixture.uri("backup"))
                        .failure())
                .contains("The newest point has the topics");
        assertThat(fixture.files("backup")).containsKey("backup/points.copy/0000000000000001");
        fixture.run("backup", "--to", fixture.uri("backup"), "--verify").success();

        try (EmbeddedServer restored = fixture.start("restored")) {
            var records = readByPartition(new Clients(restored.bootstrap()), "plain", "read_uncommitted");
            assertThat(records.values().stream().mapToInt(List::size).sum()).isEqualTo(20_000);
            assertThat(records).isEqualTo(readByPartition(clients, "plain", "read_uncommitted"));
            assertUndeletes(restored.bootstrap());
        }
        if (Instant.now().isBefore(UNDO_EXPIRY)) {
            assertUndeletes(plaintextAddress());
        }
    }

    private static void assertUndeletes(String bootstrap) {
        new BrokerCommands(Map.of("bootstrap.servers", bootstrap))
                .run(
                        new PeerRequest(UndoCommands.UNDELETE, Map.of(UndoCommands.TOPIC, "gone")),
                        UndoReport.Undeleted.class);

        assertHasNumbers(new Clients(bootstrap), "gone", 250);
    }
}
