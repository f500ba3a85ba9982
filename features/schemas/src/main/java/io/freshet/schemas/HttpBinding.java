// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.RegistryRoutes;
import io.freshet.common.runtime.Clock;
import io.freshet.http.WebRequest;
import io.freshet.http.WebResponse;
import io.freshet.schemas.access.BuiltInRegistry;
import io.freshet.schemas.access.RegistryAccess;
import io.freshet.schemas.api.RegistryService;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Passes HTTP requests to the registry, with the permissions of their senders, and times them. Thread-safe. */
final class HttpBinding implements RegistryRoutes.Handler {
    private final BuiltInRegistry service;
    private final RegistryAccess access;
    private final Clock clock;
    private final Timer succeeded;
    private final Timer notFound;
    private final Timer rejected;
    private final Timer failed;

    HttpBinding(BuiltInRegistry service, RegistryAccess access, Clock clock, MeterRegistry meters) {
        this.service = service;
        this.access = access;
        this.clock = clock;
        this.succeeded = timer(meters, "success");
        this.notFound = timer(meters, "not_found");
        this.rejected = timer(meters, "rejected");
        this.failed = timer(meters, "error");
    }

    private static Timer timer(MeterRegistry meters, String outcome) {
        return meters.timer("freshet.registry.requests", "outcome", outcome);
    }

    @Override
    public CompletionStage<WebResponse> handle(HttpCall call, List<String> path) {
        long startNanos = clock.nanoTime();
        WebRequest request = call.request();
        return service.handle(new RegistryService.Request(
                        request.method().equals("HEAD") ? "GET" : request.method(),
                        path,
                        parameters(request),
                        RegistryRoutes.text(request.body()),
                        new AclCaller(call.permissions(), call.writer(), access)))
                .whenComplete((response, error) -> timerOf(response == null ? 500 : response.status())
                        .record(clock.nanoTime() - startNanos, TimeUnit.NANOSECONDS))
                .thenApply(response -> WebResponse.json(response.status(), response.body()));
    }

    /** The registry takes the values of a repeated parameter as lines. */
    private static Map<String, String> parameters(WebRequest request) {
        Map<String, String> joined = new HashMap<>();
        request.allParameters().forEach((name, values) -> joined.put(name, String.join("\n", values)));
        return joined;
    }

    private Timer timerOf(int status) {
        if (status == 404) {
            return notFound;
        }
        return switch (status / 100) {
            case 2 -> succeeded;
            case 4 -> rejected;
            default -> failed;
        };
    }
}
