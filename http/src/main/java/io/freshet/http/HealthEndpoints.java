// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The endpoints for liveness and readiness probes. */
record HealthEndpoints(HealthSource health) {
    void addTo(WebRoutes routes) {
        routes.add(Route.open("/livez", request -> CompletableFuture.completedFuture(live())));
        routes.add(Route.open("/readyz", request -> CompletableFuture.completedFuture(ready())));
    }

    private WebResponse live() {
        if (health.isLive()) {
            return WebResponse.text(200, "ok");
        }
        String reason = health.notLiveReason().map(why -> "\n" + why).orElse("");
        return WebResponse.text(503, "not live; restart this process" + reason);
    }

    private WebResponse ready() {
        List<String> reasons = health.notReadyReasons();
        return reasons.isEmpty() ? WebResponse.text(200, "ok") : WebResponse.text(503, String.join("\n", reasons));
    }
}
