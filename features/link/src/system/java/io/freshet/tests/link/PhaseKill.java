// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import io.freshet.command.client.BrokerCommands;
import io.freshet.link.admin.LinkReport;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.state.Phase;
import io.freshet.tests.kit.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Kills a node while a switch or a return holds writes. It runs in {@link InterceptingProxy}, so the command cannot commit meanwhile. The
 * phase is read before and after the kill. Thread-safe.
 */
final class PhaseKill implements Runnable {
    private final Cluster cluster;
    private final String idleTopic;
    private final Phase phase;
    private final int driver;
    private final int victim;
    private int readsToSkip;
    private boolean hasKilled;
    private Optional<Phase> phaseAfterKill = Optional.empty();

    /**
     * @param idleTopic one of the command's topics; without lag, its status is returned at once
     * @param driver the node that runs the command
     * @param isLate kills at the last read of the source, which only the commit follows, instead of the first
     */
    PhaseKill(Cluster cluster, String idleTopic, Phase phase, int driver, int victim, boolean isLate) {
        this.cluster = cluster;
        this.idleTopic = idleTopic;
        this.phase = phase;
        this.driver = driver;
        this.victim = victim;
        readsToSkip = isLate ? 1 : 0;
    }

    @Override
    public synchronized void run() {
        if (!hasKilled && phaseAt(driver) == phase && readsToSkip-- == 0) {
            cluster.kill(victim);
            hasKilled = true;
            phaseAfterKill = Optional.of(
                    phaseAt(victim == driver ? driver % cluster.ids().size() + 1 : driver));
        }
    }

    synchronized boolean hasKilled() {
        return hasKilled;
    }

    /** False if the hold may have timed out before the node died. */
    synchronized boolean wasInPhase() {
        return phaseAfterKill.equals(Optional.of(phase));
    }

    private Phase phaseAt(int node) {
        var request = new LinkRequests.Status(LinkedCluster.LINK, List.of(idleTopic));
        return new BrokerCommands(Map.of("bootstrap.servers", cluster.bootstrap(node)))
                .run(LinkRequests.encode("status", request), LinkReport.All.class)
                .links()
                .get(0)
                .topics()
                .get(0)
                .phase();
    }
}
