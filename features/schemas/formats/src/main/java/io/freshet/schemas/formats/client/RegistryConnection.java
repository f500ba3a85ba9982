// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.RegistryTransport;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends single requests to one registry. Thread-safe. */
interface RegistryConnection {
    /** The registry, as the subject of a sentence. It contains no secrets. */
    String name();

    RegistryHttp.Response get(String path, Duration timeout) throws RegistryHttp.Failure;

    /** The prefix of the context that the URL selects, which is an empty string for the default context. */
    default Optional<String> context() {
        return Optional.empty();
    }

    /** A registry that a user has chosen. */
    record External(RegistryAddress address, RegistryCredentials credentials) implements RegistryConnection {
        private static final Pattern CONTEXT_PATH = Pattern.compile("/contexts/:?\\.?([^/:]*):?/*$");

        External(RegistryAddress address) {
            this(address, new RegistryCredentials(address, Clock.system()));
        }

        @Override
        public String name() {
            return "The schema registry " + address;
        }

        @Override
        public Optional<String> context() {
            Matcher path = CONTEXT_PATH.matcher(address.url().getPath());
            return path.find() ? Optional.of(Subjects.prefix("." + path.group(1))) : Optional.empty();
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
