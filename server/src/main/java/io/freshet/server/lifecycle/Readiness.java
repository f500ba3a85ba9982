// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import io.freshet.http.HealthSource;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.metadata.BrokerState;

/** The state behind /livez and /readyz: the node's phase, and its health checks. */
public final class Readiness implements HealthSource {
    private static final String STOPPING = "stopping";

    private final Liveness liveness;
    private final HealthChecks checks;
    private volatile String phase = "starting";
    private volatile String rejoinCause = "";

    public Readiness(Clock clock, HealthChecks checks) {
        this.liveness = new Liveness(clock);
        this.checks = checks;
        checks.addOverriding(() -> liveness.fault()
                .map(fault -> List.of(Problem.unready("fault", fault, "Check the node's log, and restart it")))
                .orElse(List.of()));
        // The components of a stopping node may be closed.
        checks.addOverriding(() -> phase.startsWith(STOPPING) ? ofPhase() : List.of());
        checks.add(this::ofPhase);
    }

    public HealthChecks checks() {
        return checks;
    }

    public Liveness liveness() {
        return liveness;
    }

    /** The server is busy with {@code what} and not ready. */
    public void phase(String what) {
        phase = what;
    }

    /** The server restarts within its process because of {@code cause}, which is reported until it is ready. */
    public void rejoining(String cause) {
        rejoinCause = cause;
    }

    /** From now on, the server is ready unless a check objects. */
    public void ready() {
        rejoinCause = "";
        phase = "";
    }

    private List<Problem> ofPhase() {
        String now = phase;
        String cause = rejoinCause;
        if (now.isEmpty()) {
            return List.of();
        }
        return List.of(
                Problem.unready(
                        "phase",
                        cause.isEmpty() ? now : now + "; rejoining the cluster automatically. " + cause,
                        now.startsWith(STOPPING)
                                ? "Wait, and keep the node's disk. If this lasts, check its log"
                                : "The node is running, so wait. If this lasts, fix the other problems, or see docs/operations/troubleshooting.md#a-node-does-not-start"));
    }

    /** The phase in Kafka's terms. */
    public BrokerState brokerState() {
        String now = phase;
        if (now.isEmpty()) {
            return BrokerState.RUNNING;
        }
        return now.startsWith(STOPPING) ? BrokerState.SHUTTING_DOWN : BrokerState.STARTING;
    }

    @Override
    public List<String> notReadyReasons() {
        return checks.notReadyReasons();
    }

    @Override
    public boolean isLive() {
        return liveness.fault().isEmpty();
    }

    @Override
    public Optional<String> notLiveReason() {
        return liveness.fault();
    }
}
