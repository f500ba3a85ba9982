// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.health;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The health checks of one node. The readiness probe, the status of the cluster and its metric all read them. Thread-safe. */
public final class HealthChecks {
    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    private final int nodeId;
    private final String nodeName;
    private final List<Check> overriding = new CopyOnWriteArrayList<>();
    private final List<Check> ofNode = new CopyOnWriteArrayList<>();
    private final List<Check> ofCluster = new CopyOnWriteArrayList<>();

    /** Returns the current problems of a component. Thread-safe. */
    @FunctionalInterface
    public interface Check {
        List<Problem> problems();
    }

    public HealthChecks(int nodeId, boolean isBroker) {
        this.nodeId = nodeId;
        this.nodeName = (isBroker ? "Broker " : "Controller ") + nodeId;
    }

    /** Adds a check of this node. It runs on an event loop for every probe, so it must be fast and must not block. */
    public void add(Check check) {
        ofNode.add(check);
    }

    /** Like {@link #add}, for a state in which the other checks are meaningless. They do not run while this one returns a problem. */
    public void addOverriding(Check check) {
        overriding.add(check);
    }

    /** Adds a check that has the same result on every broker. It runs on a background thread, and does not affect readiness. */
    public void addOfCluster(Check check) {
        ofCluster.add(check);
    }

    /** Empty if this node is ready. */
    public List<String> notReadyReasons() {
        return runOfNode().stream()
                .filter(Problem::blocksReadiness)
                .map(Problem::what)
                .toList();
    }

    public List<Problem> problemsOfNode() {
        return named(runOfNode());
    }

    public List<Problem> problemsOfCluster() {
        return named(runAll(ofCluster));
    }

    private List<Problem> named(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.onNode(nodeId, nodeName))
                .toList();
    }

    private List<Problem> runOfNode() {
        for (Check check : overriding) {
            List<Problem> problems = run(check);
            if (!problems.isEmpty()) {
                return problems;
            }
        }
        return runAll(ofNode);
    }

    private static List<Problem> runAll(List<Check> checks) {
        return checks.stream().flatMap(check -> run(check).stream()).toList();
    }

    /** A check without a result neither counts as passed nor hides the others. */
    private static List<Problem> run(Check check) {
        try {
            return check.problems();
        } catch (RuntimeException e) {
            LOG.warn("A health check failed", e);
            return List.of(Problem.warning("check", "a health check has failed", "Check the node's log"));
        }
    }
}
