// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.recovery.RecoveryListener;
import io.freshet.storage.inspect.Finding;

/** Prints progress to standard error and findings to standard output. */
record RecoveryOutput(CommandOutput print) implements RecoveryListener {
    @Override
    public void progress(String message) {
        print.progress(message);
    }

    @Override
    public void finding(Finding finding) {
        StringBuilder where = new StringBuilder();
        if (!finding.key().isEmpty()) {
            where.append(" ").append(finding.key());
        }
        if (finding.streamId() >= 0) {
            where.append(" stream ").append(finding.streamId());
            where.append(" [").append(finding.startOffset()).append(", ");
            where.append(finding.endOffset()).append(")");
        }
        print.text("%s%s: %s", finding.kind(), where, finding.message());
    }
}
