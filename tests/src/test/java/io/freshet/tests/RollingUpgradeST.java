// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.metadata.FreshetVersion;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.cluster.ClusterPlan;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/operations/upgrade.md} from the previous release on three voters and a broker, while clients write, commit
 * transactions and feed a table. Brokers of each version are killed while all others run the other version.
 */
@Slow.Cluster
@RunsAlone
@NullMarked
class RollingUpgradeST {
    private static final String FEATURE = "freshet.version";
    private static final short NEW_LEVEL = FreshetVersion.SUPPORTED.newest();

    private static final int NODES = 4;

    private static final Map<String, String> SETTINGS = Map.of(
            "broker.session.timeout.ms", "6000", // five JVMs share the cores
            "controller.quorum.fetch.timeout.ms", "4000",
            "offsets.topic.num.partitions", "4",
            "transaction.state.log.num.partitions", "4",
            "group.initial.rebalance.delay.ms", "0",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000",
            "table.writer.process", "false");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void upgradesAndRollsBackOnTheDefaultWal() throws Exception {
        upgradeAndRollBack(Map.of(), "Ended the (express|replicated) WAL");
    }

    @Test
    @LongRun
    void upgradesAndRollsBackOnTheS3Wal() throws Exception {
        upgradeAndRollBack(Map.of("wal.lanes", "s3", "wal.lane", "s3"), "Fenced the S3 WAL");
    }

    /** @param takeover a pattern for what a broker logs when it takes over the expected WAL */
    private void upgradeAndRollBack(Map<String, String> walSettings, String takeover) throws Exception {
        ReleasedBuild released = ReleasedBuild.last();
        ClusterPlan plan = Cluster.of(directory.resolve("cluster"), NODES)
                .distribution(released.distribution())
                .settings(SETTINGS)
                .settings(walSettings);
        try (Cluster cluster = plan.formattedBy(released::format).start();
                LoadedCluster loaded = LoadedCluster.start(cluster, directory.resolve("history.jsonl"))) {
            loaded.awaitProgress("started the released version");
            loaded.awaitTable();

            short releasedLevel = level(cluster);
            upgradeAndRollBackOneNode(cluster, loaded, released.distribution());
            assertThat(cluster.log(2) + cluster.log(3) + cluster.log(NODES)).containsPattern(takeover);
            upgradeAllNodes(cluster, loaded, releasedLevel);

            // The cluster must keep its WAL.
            long takeovers = countInVoterLogs(cluster, takeover);
            loaded.killAndRestart(NODES);
            assertThat(countInVoterLogs(cluster, takeover)).isGreaterThan(takeovers);

            loaded.awaitTable();
            loaded.finishAndVerify();
        }
    }

    private static void upgradeAndRollBackOneNode(Cluster cluster, LoadedCluster loaded, Path released)
            throws Exception {
        loaded.replace(1, FreshetProcess.distribution());
        loaded.killAndRestart(1);

        // An upgraded broker serves after its lease has expired, so it must notice the fence of a released one.
        loaded.awaitLeadership(1);
        FaultErrors.LOST_SESSION.allow();
        cluster.pause(1);
        loaded.awaitProgress("paused node 1");
        cluster.resume(1);
        cluster.awaitReady();
        loaded.awaitProgress("resumed node 1");

        loaded.awaitLeadership(1);
        FaultErrors.end();
        loaded.replace(1, released);
    }

    /** If this version adds no feature level, the rejected level is unknown to all nodes, and the last step changes nothing. */
    private static void upgradeAllNodes(Cluster cluster, LoadedCluster loaded, short releasedLevel) throws Exception {
        for (int id : cluster.voters()) {
            loaded.replace(id, FreshetProcess.distribution());
        }
        assertThatThrownBy(() -> raiseLevel(cluster, (short) (releasedLevel + 1)))
                .hasCauseInstanceOf(InvalidUpdateVersionException.class);
        loaded.killAndRestart(NODES);
        loaded.replace(NODES, FreshetProcess.distribution());
        assertThat(level(cluster)).isEqualTo(releasedLevel);
        raiseLevel(cluster, NEW_LEVEL);
        loaded.awaitProgress("raised " + FEATURE);
    }

    private static long countInVoterLogs(Cluster cluster, String pattern) throws Exception {
        long count = 0;
        for (int id : cluster.voters()) {
            count += cluster.log(id)
                    .lines()
                    .filter(Pattern.compile(pattern).asPredicate())
                    .count();
        }
        return count;
    }

    private static short level(Cluster cluster) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
            return Objects.requireNonNull(features.get(FEATURE)).maxVersionLevel();
        }
    }

    private static void raiseLevel(Cluster cluster, short level) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            admin.updateFeatures(
                            Map.of(FEATURE, new FeatureUpdate(level, FeatureUpdate.UpgradeType.UPGRADE)),
                            new UpdateFeaturesOptions())
                    .all()
                    .get();
        }
    }
}
