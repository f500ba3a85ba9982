// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The disks that are nearly full, and the configuration faults of their nodes. Thread-safe; never blocks. */
public interface LowDisks {
    /** @param directory one of the node's directories on the disk */
    record Disk(int nodeId, String directory, long freeBytes) {}

    /** @param notes settings that do not take effect, each with its advice */
    record Report(List<Disk> low, List<String> faults, List<String> notes, boolean hasQuotaCallback) {
        public Report {
            notes = Objects.requireNonNullElse(notes, List.of()); // release 0.5.0 sends none
        }

        /** This report of a controller, with the faults that only a comparison with a broker shows. */
        public Report comparedWith(Report broker) {
            List<String> all = new ArrayList<>(faults);
            if (hasQuotaCallback && !broker.hasQuotaCallback) {
                all.add(
                        "client.quota.callback.class has no effect on a dedicated controller, because brokers enforce the quota for partition mutations. Set it on the brokers");
            }
            return new Report(low, all, notes, hasQuotaCallback);
        }
    }

    Report ofThisNode();

    /** Those of the voters that are not brokers, by ID. Completes within seconds, and omits the voters that do not respond. */
    CompletableFuture<Map<Integer, Report>> ofControllers();
}
