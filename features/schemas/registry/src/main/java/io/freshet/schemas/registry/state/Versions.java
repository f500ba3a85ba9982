// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.registry.model.ApiError;
import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Fingerprints;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import io.freshet.schemas.registry.model.Version;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The subjects and their versions. A subject exists while it has a version, even a soft-deleted one. */
public final class Versions {
    private static final String DELETED = "deleted";

    private final Transaction store;
    private final Schemas schemas;

    /** @param maxVersion includes permanently deleted versions, so that their numbers are not reused while the subject exists */
    public record Summary(Subject subject, int count, int liveCount, int maxVersion) {}

    /** A version that uses a schema. */
    public record Use(Subject subject, int version, boolean isDeleted) {}

    Versions(Transaction store, Schemas schemas) {
        this.store = store;
        this.schemas = schemas;
    }

    /** All zeros if the subject does not exist. */
    public Summary summary(Subject subject) {
        String value = store.get(Keys.of(Keys.SUBJECT, subject));
        return value == null ? new Summary(subject, 0, 0, 0) : summary(subject, value);
    }

    /** The subjects of the context of {@code prefix} whose names begin with its name. */
    public Stream<Summary> subjects(Subject prefix) {
        return summaries(Keys.of(Keys.SUBJECT, prefix.context()) + prefix.name());
    }

    public Stream<Summary> subjectsOfAllContexts() {
        return summaries(Keys.of(Keys.SUBJECT));
    }

    public Stream<Version> newestFirst(Subject subject) {
        return store.stream(Keys.of(Keys.VERSION, subject))
                .map(entry -> version(subject, Keys.descending(Keys.lastNumber(entry)), entry.value()));
    }

    /** @param number or {@link Version#LATEST} */
    public Optional<Version> find(Subject subject, int number, boolean includesDeleted) {
        Predicate<Version> isVisible = version -> includesDeleted || !version.isDeleted();
        if (number == Version.LATEST) {
            return newestFirst(subject).filter(isVisible).findFirst();
        }
        return Optional.ofNullable(number > 0 ? store.get(key(subject, number)) : null)
                .map(value -> version(subject, number, value))
                .filter(isVisible);
    }

    /** Fails with different errors for a missing subject and a missing version. */
    public Version require(Subject subject, int number, boolean includesDeleted) {
        return find(subject, number, includesDeleted).orElseThrow(() -> {
            requireSubject(subject, includesDeleted);
            return ErrorCode.NO_VERSION.because("Version " + number + " not found.");
        });
    }

    public void requireSubject(Subject subject, boolean includesDeleted) {
        Summary summary = summary(subject);
        if ((includesDeleted ? summary.count() : summary.liveCount()) == 0) {
            throw ApiError.noSubject(subject);
        }
    }

    /** The versions whose schemas have this normalized form, newest first. */
    public Stream<Version> resembling(Subject subject, Fingerprints fingerprints) {
        return store.stream(Keys.of(Keys.NORMALIZED, subject, fingerprints.normalized()))
                .map(entry -> require(subject, Keys.descending(Keys.lastNumber(entry)), true));
    }

    public Stream<Use> uses(SchemaId id) {
        return uses(id, Keys.of(Keys.USE, id));
    }

    public boolean isUsedBy(SchemaId id, String subjectName) {
        return uses(id, Keys.of(Keys.USE, id, subjectName)).findAny().isPresent();
    }

    /** Adds a version of an existing schema, or changes whether it is soft-deleted. */
    public void put(Version version) {
        ObjectNode json = Json.object().put("id", version.id().number()).put("ts", version.createdMs());
        count(version, 1, version.isDeleted() ? 0 : 1);
        store.set(key(version.subject(), version.number()), Json.write(json.put(DELETED, version.isDeleted())));
        store.set(useKey(version), version.isDeleted() ? DELETED : "");
        store.set(normalizedKey(version), "");
    }

    /** Removes a version permanently, and its schema if no other version uses it. */
    public void remove(Version version) {
        count(version, 0, 0);
        store.set(key(version.subject(), version.number()), null);
        store.set(useKey(version), null);
        store.set(normalizedKey(version), null);
        if (uses(version.id()).findAny().isEmpty()) {
            schemas.remove(version.id());
        }
    }

    /** Replaces what the stored version contributes to the subject's summary. */
    private void count(Version version, int exists, int isLive) {
        Summary before = summary(version.subject());
        Optional<Version> stored = find(version.subject(), version.number(), true);
        int count = before.count() + exists - (stored.isPresent() ? 1 : 0);
        int liveCount =
                before.liveCount() + isLive - (stored.isEmpty() || stored.get().isDeleted() ? 0 : 1);
        if (count > Limits.VERSIONS_PER_SUBJECT) {
            throw ErrorCode.TOO_LARGE.because("Subject '" + version.subject() + "' has " + Limits.VERSIONS_PER_SUBJECT
                    + " versions, which is the limit. Delete unused versions permanently");
        }
        ObjectNode json = Json.object()
                .put("count", count)
                .put("liveCount", liveCount)
                .put("maxVersion", Math.max(before.maxVersion(), version.number()));
        store.set(Keys.of(Keys.SUBJECT, version.subject()), count == 0 ? null : Json.write(json));
    }

    private Stream<Use> uses(SchemaId id, String prefix) {
        return store.stream(prefix)
                .map(entry -> new Use(
                        new Subject(id.context(), Keys.fromEnd(entry, 2)),
                        Keys.lastNumber(entry),
                        entry.value().equals(DELETED)));
    }

    private Stream<Summary> summaries(String prefix) {
        return store.stream(prefix).map(entry -> summary(Keys.lastSubject(entry), entry.value()));
    }

    private static Summary summary(Subject subject, String value) {
        JsonNode json = Json.ofStored(value);
        return new Summary(
                subject,
                json.path("count").asInt(),
                json.path("liveCount").asInt(),
                json.path("maxVersion").asInt());
    }

    private static Version version(Subject subject, int number, String value) {
        JsonNode json = Json.ofStored(value);
        SchemaId id = new SchemaId(subject.context(), json.path("id").asInt());
        return new Version(
                subject,
                number,
                id,
                json.path(DELETED).asBoolean(),
                json.path("ts").asLong());
    }

    private static String key(Subject subject, int number) {
        return Keys.of(Keys.VERSION, subject, Keys.descending(number));
    }

    private static String useKey(Version version) {
        return Keys.of(Keys.USE, version.id(), version.subject().name(), version.number());
    }

    private String normalizedKey(Version version) {
        String normalized = schemas.meaning(version.id()).fingerprints().normalized();
        return Keys.of(Keys.NORMALIZED, version.subject(), normalized, Keys.descending(version.number()));
    }
}
