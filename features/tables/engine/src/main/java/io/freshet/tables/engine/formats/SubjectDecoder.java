// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.client.SchemaRegistry;
import io.freshet.schemas.formats.client.SubjectVersions;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.formats.Candidates.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes values that have no schema ID with the versions of one subject, including soft-deleted ones. See {@link Candidates}. */
final class SubjectDecoder implements Decoder {
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);

    private final SchemaRegistry registry;
    private final SchemaReader reader;
    private final String subject;
    private final TypeMapping mapping;
    private final Clock clock;

    private SubjectVersions versions = SubjectVersions.NONE;
    private Map<RegisteredSchema, Version> parsed = Map.of();
    private @Nullable Long fetchedNs;

    /** Null if there is a problem. */
    private @Nullable Candidates candidates;

    private String problem = "";

    /** Whether a value was decoded since the last request, so that its version may be newer than that request. */
    private boolean hasDecoded;

    private boolean isContradicted;

    SubjectDecoder(SchemaRegistry registry, SchemaReader reader, String subject, TypeMapping mapping, Clock clock) {
        this.registry = registry;
        this.reader = reader;
        this.subject = subject;
        this.mapping = mapping;
        this.clock = clock;
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        boolean isCached = fetchedNs != null && clock.nanoTime() - fetchedNs < REFRESH_NS;
        DecodedValue value = isCached && candidates != null ? candidates.decode(bytes) : null;
        if (value == null) {
            refresh();
            if (candidates == null) {
                throw RecordErrors.because(problem);
            }
            value = candidates.decode(bytes);
            return value == null ? candidates.decodeWithNewest(bytes) : value;
        }
        hasDecoded = true;
        return value;
    }

    /**
     * A producer can use a version as soon as it is registered, and asking the registry for each value would be too slow. This fails with
     * UNAVAILABLE if values since the last call must be decoded again, because such a version may have written them.
     */
    void confirm() {
        if (hasDecoded) {
            refresh();
        }
        if (isContradicted) {
            isContradicted = false;
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "The subject " + subject + " got a new version while its records were being decoded; retry");
        }
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        return reader.schemas(reader.requireType(schema), mapping);
    }

    private void refresh() {
        Candidates earlier = candidates;
        SubjectVersions known = versions;
        try {
            versions = registry.versions(subject, known);
            if (!versions.equals(known)) {
                candidates = parse(versions);
            }
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            if (versions.equals(known)) { // the lookup failed, and the same versions may return
                versions = SubjectVersions.NONE;
            }
            candidates = null;
            problem = String.valueOf(e.getMessage());
        }
        isContradicted |= hasDecoded && earlier != null && (candidates == null || candidates.contradicts(earlier));
        hasDecoded = false;
        fetchedNs = clock.nanoTime();
    }

    private Candidates parse(SubjectVersions fetched) {
        Map<RegisteredSchema, Version> usable = new HashMap<>();
        List<Version> newestFirst = new ArrayList<>();
        // A deleted version must not replace the latest one.
        List<SubjectVersions.Version> ordered = new ArrayList<>(fetched.newestFirst());
        ordered.sort(Comparator.comparing(version -> version.number() != fetched.latest()));
        for (SubjectVersions.Version version : ordered) {
            RegisteredSchema schema = version.schema();
            boolean isLatest = version.number() == fetched.latest();
            try {
                if (!usable.containsKey(schema) && (isLatest || reader.mayHaveWritten(schema))) {
                    Version known = parsed.get(schema);
                    Version one = known != null
                            ? known
                            : new Version(version.number(), reader.encoding(reader.requireType(schema), mapping));
                    usable.put(schema, one);
                    newestFirst.add(one);
                }
            } catch (RuntimeException | StackOverflowError e) {
                String reason = RegistryDecoder.problem(e);
                throw RecordErrors.because(
                        isLatest
                                ? reason
                                : "Version " + version.number() + " of subject " + subject + " may have written the"
                                        + " value, but is unusable: " + reason + ". " + Candidates.ADVICE);
            }
        }
        parsed = usable;
        return new Candidates(subject, newestFirst);
    }
}
