// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

/** Carries read requests to the cluster's built-in schema registry. Thread-safe. */
public interface RegistryTransport {
    /**
     * Sends a GET request, and blocks until it has a response.
     *
     * @param target the path below the API's root with its query, percent-encoded
     * @throws io.freshet.common.FreshetException INVALID if the topic's records may not use the schema, DENIED if an operator has to
     *     change a permission or a setting; any other kind means that the registry is unavailable
     */
    RegistryService.Response get(String target, long timeoutMs);
}
