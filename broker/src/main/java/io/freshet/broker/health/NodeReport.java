// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a node reports on its controller listener, as JSON.
 *
 * @param low for release 0.5.0, like {@code faults}
 * @param rack empty if the node has none
 * @param problems null from release 0.5.0
 */
public record NodeReport(
        List<Disk> low,
        List<String> faults,
        boolean hasQuotaCallback,
        String rack,
        @Nullable List<Problem> problems) {
    /** @param directory one of the node's directories on a disk that is nearly full */
    public record Disk(int nodeId, String directory, long freeBytes) {
        public Problem problem() {
            return Problem.note(
                    "disk",
                    nodeId,
                    "Node " + nodeId + " has only " + (freeBytes >> 20) + " MiB free on the disk of " + directory,
                    "Enlarge the disk or free up space, but do not delete the node's files. Writes fail when the disk is full");
        }
    }

    public NodeReport {
        rack = Objects.requireNonNullElse(rack, ""); // release 0.5.0 sends none
    }

    public static Problem fault(int nodeId, String fault) {
        return Problem.bad(
                "configuration",
                nodeId,
                "Node " + nodeId + ": " + fault,
                "Correct the node's configuration, and restart it");
    }

    /** The problems of the node that sent this report. */
    public List<Problem> problemsOf(int nodeId) {
        if (problems != null) {
            return problems;
        }
        List<Problem> all = new ArrayList<>();
        low.forEach(disk -> all.add(disk.problem()));
        faults.forEach(fault -> all.add(fault(nodeId, fault)));
        return all;
    }

    /** This report of a dedicated controller, with the fault that only a comparison with a broker shows. */
    public NodeReport comparedWithBroker(int nodeId, boolean brokerHasQuotaCallback) {
        List<Problem> all = new ArrayList<>(problemsOf(nodeId));
        if (hasQuotaCallback && !brokerHasQuotaCallback) {
            all.add(
                    fault(
                            nodeId,
                            "client.quota.callback.class has no effect on a dedicated controller, because brokers enforce the quota for partition mutations. Set it on the brokers"));
        }
        return new NodeReport(low, faults, hasQuotaCallback, rack, all);
    }
}
