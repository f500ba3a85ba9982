// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.service;

import io.freshet.common.registry.RegistryStore.View;
import io.freshet.schemas.api.RegistryCaller;
import io.freshet.schemas.api.RegistryService.Response;
import io.freshet.schemas.registry.api.RoutedRequest;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.operation.Attempt;
import io.freshet.schemas.registry.operation.Checks;
import io.freshet.schemas.registry.state.State;
import io.freshet.schemas.registry.state.Transaction;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request until its response. One thread at a time works on it; any thread may fail it. */
final class Exchange {
    private final RoutedRequest request;
    private final Checks checks;
    private final CompletableFuture<Response> response = new CompletableFuture<>();
    private @Nullable String firstBody;

    /** The result of an attempt. */
    record Decision(Attempt attempt, String body) {
        Transaction transaction() {
            return attempt.state().transaction();
        }

        boolean changesNothing() {
            return transaction().sizeBytes() == 0;
        }
    }

    Exchange(RoutedRequest request, Checks checks) {
        this.request = request;
        this.checks = checks;
    }

    CompletableFuture<Response> response() {
        return response;
    }

    /** Serves the request against a view, without any effect. */
    Decision decide(View view, boolean isTentative) {
        RegistryCaller caller = request.request().caller();
        Attempt attempt = new Attempt(State.of(view), isTentative ? new TentativeCaller(caller) : caller, checks);
        Decision decision = new Decision(attempt, request.serve(attempt, isTentative));
        if (decision.transaction().sizeBytes() > Writer.MAX_CHANGE_BYTES) {
            throw ErrorCode.TOO_LARGE.because("The schema and its references take more than " + Writer.MAX_CHANGE_BYTES
                    + " bytes when they are stored. Split the schema, or use fewer references");
        }
        return decision;
    }

    /** Responds, unless the change continues. The response to a change in several commits is that of the first, which lists all of it. */
    void finish(Decision decision) {
        audit(decision, "");
        if (firstBody == null) {
            firstBody = decision.body();
        }
        if (!decision.attempt().isPartial()) {
            response.complete(new Response(200, firstBody));
        }
    }

    void audit(Decision decision, String suffix) {
        if (!decision.changesNothing()) {
            decision.attempt()
                    .audited()
                    .forEach(change -> request.request().caller().audit(change + suffix));
        }
    }

    void fail(Throwable failure) {
        if (!response.isDone()) {
            response.complete(Errors.response(failure));
        }
    }
}
