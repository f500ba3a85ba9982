// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

/** A record would affect the wrong rows of an upsert table, and a dead letter would leave wrong rows too. Publishing stops before it. */
public final class IdentityChange extends RuntimeException {
    IdentityChange(String reason) {
        super(reason, null, false, false);
    }

    /** Continues a sentence that starts with "To". */
    public static String startOver(String topic) {
        return "start over, run freshet table seek --topic " + topic
                + " --to latest --discard-rows and freshet table resume --topic " + topic
                + ", and then take a new snapshot of the source";
    }
}
