// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The endpoints for liveness and readiness probes. */
record HealthPages(HealthSource health) {
    void addTo(WebRoutes routes) {
        routes.add(Route.open("/livez", request -> CompletableFuture.completedFuture(live())));
        routes.add(Route.open("/readyz", request -> CompletableFuture.completedFuture(ready())));
    }

    private WebReply live() {
        if (health.isLive()) {
            return WebReply.text(200, "ok");
        }
        String reason = health.notLiveReason().map(why -> "\n" + why).orElse("");
        return WebReply.text(503, "not live; restart this process" + reason);
    }

    private WebReply ready() {
        List<String> reasons = health.notReadyReasons();
        return reasons.isEmpty() ? WebReply.text(200, "ok") : WebReply.text(503, String.join("\n", reasons));
    }
}
