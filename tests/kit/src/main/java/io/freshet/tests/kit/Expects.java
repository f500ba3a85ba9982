// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The {@link Incidents} that a test method, or each method of a class, may provoke. Any other incident fails the test. */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Expects {
    /** What a broker logs when the device of its block WAL fails. */
    String FAILED_DEVICE = "it acknowledges no further writes|Partition \\S+ failed; reopening";

    /** What a broker and its peers log when it is paused or isolated beyond its session, and rejoins. An exit is still an incident. */
    String LOST_SESSION =
            "Shutting down this node: (?!The metadata engine)|SlotLane: The .* stopped: |Partition \\S+ failed; reopening"
                    + "|An upload round was abandoned .FENCED|cannot connect to broker"
                    + "|CoordinatorTimerImpl: .* has lost contact with the controller";

    /** What a broker logs when it alone cannot reach its stores, in addition to {@link #LOST_SESSION}. */
    String LOST_STORE = "cannot reach .*, but other brokers can|The registration of .* was replaced|Failed to seal "
            + "|CoordinatorTimerImpl: .* (does not accept appends until|timed out after)";

    /** Regular expressions, each of which matches a part of an incident's message or stack trace. */
    String[] value();
}
