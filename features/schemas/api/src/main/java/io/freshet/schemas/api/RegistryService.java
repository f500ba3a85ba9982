// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.registry.RegistryStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Serves the Schema Registry REST API on its own bounded threads. Thread-safe. */
public interface RegistryService extends AutoCloseable {
    /** The maximum size of a request body. */
    int MAX_BODY_BYTES = RegistryStore.MAX_COMMIT_BYTES;

    /** Routes, authorizes and serves a request. Does not block. Every error is a response in the API's format. */
    CompletableFuture<Response> handle(Request request);

    @Override
    void close();

    /**
     * @param path the decoded segments below the API's root, such as {@code [subjects, orders-value, versions]}
     * @param parameters of the query, decoded
     */
    record Request(
            String method, List<String> path, Map<String, String> parameters, String body, RegistryCaller caller) {}

    record Response(int status, String body) {}
}
