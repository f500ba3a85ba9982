// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.RegisteredSchema;
import java.time.Duration;
import java.util.List;

/**
 * Fetches schemas from a registry. While the registry is unavailable the caller waits, so that records are neither lost nor treated as
 * bad records. Users choose the registry, so its responses are bounded and never quoted. Thread-safe.
 */
public final class SchemaRegistry {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RegistryRequests requests;

    private SchemaRegistry(RegistryRequests requests) {
        this.requests = requests;
    }

    public SchemaRegistry(RegistryAddress address, RegistryWaits waits) {
        this(new RegistryRequests(new RegistryConnection.External(address), waits, TIMEOUT));
    }

    /** A client of the cluster's built-in registry. */
    public SchemaRegistry(RegistryTransport builtIn, RegistryWaits waits) {
        this(new RegistryRequests(new RegistryConnection.BuiltIn(builtIn), waits, TIMEOUT));
    }

    /** A client of the built-in registry that does not retry. */
    public static SchemaRegistry withoutRetries(RegistryTransport builtIn, Duration timeout) {
        return new SchemaRegistry(new RegistryRequests(new RegistryConnection.BuiltIn(builtIn), () -> true, timeout));
    }

    /** A client that does not retry: a request fails with UNAVAILABLE after {@code timeout}. */
    public static SchemaRegistry withoutRetries(RegistryAddress address, Duration timeout) {
        return new SchemaRegistry(new RegistryRequests(new RegistryConnection.External(address), () -> true, timeout));
    }

    /**
     * INVALID if there is no schema with this ID, if the ID is ambiguous, or if the schema exceeds a limit.
     *
     * @param subject that the schema is expected under, such as {@code orders-value}; it selects the context of the ID
     */
    public RegisteredSchema byId(SchemaId id, String subject) {
        return new SchemaLookup(requests).byId(id, subject);
    }

    /** The schemas that {@link #byId} chooses from. It does not retry. */
    List<RegisteredSchema> meanings(SchemaId id, String subject) {
        return new SchemaLookup(requests.withoutRetries()).meanings(id, subject);
    }

    /** Whether the schema is a version of {@code subject}; INVALID if it is missing, ambiguous, or in a context that the topic does not use. */
    public boolean isRegisteredUnder(SchemaId id, String subject) {
        return new SchemaLookup(requests).isRegisteredUnder(id, subject);
    }

    /**
     * INVALID if {@code subject} has no version that is not deleted, or if the versions exceed a limit.
     *
     * @param known an earlier result, which is returned after two requests if the subject has not changed
     */
    public SubjectVersions versions(String subject, SubjectVersions known) {
        return new SchemaLookup(requests).versions(subject, known);
    }
}
