// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.List;
import java.util.Optional;

/** The state that the health endpoints report. Called on the console's event loop; must not block. */
public interface HealthSource {
    /** Why this process should get no traffic now, one short sentence each; empty when it is ready. */
    List<String> notReadyReasons();

    /** False if this process cannot recover automatically and should be restarted. */
    boolean isLive();

    /** Why this process is not live, if that is known. */
    default Optional<String> notLiveReason() {
        return Optional.empty();
    }
}
