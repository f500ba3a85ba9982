// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import io.freshet.tests.kit.FreshetProcess;
import java.nio.file.Path;

/** The cluster of every ecosystem test. */
public final class ThreeBrokers {
    private ThreeBrokers() {}

    /** Sessions are long, so that a busy machine does not fence running brokers. */
    public static FreshetProcess start(Path directory) {
        return FreshetProcess.start(directory, "--brokers", "3", "--override", "broker.session.timeout.ms=9000");
    }
}
