// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.health.Problem;
import java.util.List;
import java.util.regex.Pattern;

/** What operators may do while the object store fails. One broker that must keep running decides for the whole cluster. */
final class StoreAdvice {
    static final String CHECK = "store";

    private static final String TOLERATED = "tolerated";
    private static final String FIX = "Check the store, the access to it, and the errors in the broker logs. ";
    private static final String DISKS = "Keep all disks, because they hold the records that are not uploaded";
    private static final String KEEP_RUNNING = FIX
            + "Do not stop a broker until the store works: its partitions could stay offline, and it may not start again. Only if its static access key was revoked, stop one broker at a time, and start it with a valid key. If the store has lost objects, check its lifecycle rules, and run bin/freshet storage repair";
    private static final String KEEP_DISKS = FIX
            + "Nodes still start, and partitions still fail over. Older records, and the groups and transactions of a stopped broker, may wait for the store. "
            + DISKS;
    private static final Pattern RESTART = Pattern.compile("\\brestart\\b", Pattern.CASE_INSENSITIVE);

    private StoreAdvice() {}

    /** @param mayStop whether the broker's partitions can fail over without the store */
    static Problem problem(int brokerId, String finding, boolean mayStop) {
        Problem problem = Problem.bad(CHECK, brokerId, "Broker " + brokerId + " " + finding, KEEP_RUNNING);
        return mayStop ? problem.withAdvice(KEEP_DISKS).withCause(TOLERATED) : problem;
    }

    /** Postpones every restart while brokers must keep running. */
    static List<Problem> reconcile(List<Problem> all) {
        return all.stream().anyMatch(StoreAdvice::forbidsStops)
                ? all.stream().map(StoreAdvice::withoutRestart).toList()
                : all;
    }

    static String keepingDisks(String advice) {
        return advice.endsWith(DISKS) ? advice : advice + ". " + DISKS;
    }

    /** A broker does not start on a store that fails the fencing check. */
    static boolean forbidsStops(Problem problem) {
        return problem.check().equals(CHECK)
                ? !problem.cause().equals(TOLERATED)
                : problem.cause().equals("fencing");
    }

    private static Problem withoutRestart(Problem problem) {
        if (problem.check().equals(CHECK)) {
            return problem.withAdvice(KEEP_RUNNING);
        }
        return RESTART.matcher(problem.advice()).find()
                ? problem.withAdvice("Fix the object store first, and then check the status again")
                : problem;
    }
}
