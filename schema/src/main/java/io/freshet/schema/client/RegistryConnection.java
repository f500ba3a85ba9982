// SPDX-License-Identifier: Apache-2.0
package io.freshet.schema.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryService;
import io.freshet.common.registry.RegistryTransport;
import io.freshet.common.runtime.Clock;
import io.freshet.common.table.RegistryAddress;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends single requests to one registry. Thread-safe. */
interface RegistryConnection {
    /** The registry, as the subject of a sentence. It contains no secrets. */
    String name();

    RegistryHttp.Response get(String path, Duration timeout) throws RegistryHttp.Failure;

    /** A registry that a user has chosen. */
    record External(RegistryAddress address, RegistryCredentials credentials) implements RegistryConnection {
        External(RegistryAddress address) {
            this(address, new RegistryCredentials(address, Clock.system()));
        }

        @Override
        public String name() {
            return "The schema registry " + address;
        }

        @Override
        public RegistryHttp.Response get(String path, Duration timeout) throws RegistryHttp.Failure {
            RegistryHttp.Response response =
                    RegistryHttp.get(address.url(), path, credentials.headers(timeout), timeout);
            if (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
                credentials.rejected();
            }
            return response;
        }
    }

    /** The cluster's own registry, whose error messages may be shown. */
    record BuiltIn(RegistryTransport transport) implements RegistryConnection {
        @Override
        public String name() {
            return "The built-in schema registry";
        }

        @Override
        public RegistryHttp.Response get(String path, Duration timeout) throws RegistryHttp.Failure {
            RegistryService.Response response;
            try {
                response = transport.get(path, timeout.toMillis());
            } catch (FreshetException e) {
                if (e.kind() == ErrorKind.INVALID || e.kind() == ErrorKind.DENIED) {
                    throw e;
                }
                throw new RegistryHttp.Failure("is unavailable (" + e.getMessage() + ")");
            }
            byte[] bytes = response.body().getBytes(StandardCharsets.UTF_8);
            JsonNode body = RegistryHttp.parse(bytes);
            if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR && body.hasNonNull("message")) {
                throw new RegistryHttp.Failure(
                        "is unavailable (" + body.path("message").asText() + ")");
            }
            return new RegistryHttp.Response(response.status(), body, bytes.length);
        }
    }
}
