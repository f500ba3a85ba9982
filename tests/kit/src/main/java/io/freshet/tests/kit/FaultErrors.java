// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

/**
 * The errors that servers log during a fault. A test calls {@link #allow} before it injects the fault, and {@link #end} once the servers
 * have recovered. At any other time, these errors are {@link Incidents}. A fault that is not ended lasts until the end of the test.
 */
public enum FaultErrors {
    /** The device of a block WAL fails. */
    FAILED_DEVICE("it acknowledges no further writes|Partition \\S+ failed; reopening"),

    /** A broker is killed, paused or isolated beyond its session, and may rejoin. An exit is still an incident. */
    LOST_SESSION(
            "Shutting down this node: (?!The metadata engine)|SlotLane: The .* stopped: |Partition \\S+ failed; reopening"
                    + "|An upload round was abandoned .FENCED|cannot connect to broker"
                    + "|CoordinatorTimerImpl: .* has lost contact with the controller"),

    /** A broker cannot reach the object store or its WAL stores, and may also lose its session. */
    LOST_STORE(LOST_SESSION.regex
            + "|cannot reach .*, but other brokers can|The registration of .* was replaced|Failed to seal "
            + "|CoordinatorTimerImpl: .* (does not accept appends until|timed out after)"),

    /** The metadata log of a broker stalls, and it ends its session. */
    STALLED_METADATA(LOST_SESSION.regex + "|its metadata log is stalled");

    private final String regex;

    FaultErrors(String regex) {
        this.regex = regex;
    }

    public void allow() {
        Incidents.allowOnly(regex);
    }

    public void allowWith(FaultErrors other) {
        Incidents.allowOnly(regex, other.regex);
    }

    public static void end() {
        Incidents.allowOnly();
    }
}
