// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import io.freshet.protocol.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line for each change and each denial, with the caller. The logger has the same name as Kafka's, so Kafka's settings apply. */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("kafka.authorizer.logger");

    private AuditLog() {}

    /** @param change what is done and can be seen by others, as in "created topic orders" */
    public static void changed(Caller caller, String change) {
        if (LOG.isInfoEnabled()) {
            write(caller.principal() + " at " + caller.clientAddress().getHostAddress() + " " + change);
        }
    }

    /** Clients choose names, and must not be able to write lines of their own. */
    public static void write(String line) {
        LOG.info("{}", line.replaceAll("\\p{Cntrl}", "?"));
    }
}
