// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.Fingerprints;
import io.freshet.schemas.registry.model.Json;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.SchemaReference;
import io.freshet.schemas.registry.model.Subject;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The schemas by ID. A schema exists while a version uses it. What its ID and its GUID meant is kept forever. */
public final class Schemas {
    private final Transaction store;
    private final Contexts contexts;

    /** What an ID means, or meant. */
    public record Meaning(String guid, Fingerprints fingerprints) {}

    Schemas(Transaction store, Contexts contexts) {
        this.store = store;
        this.contexts = contexts;
    }

    public Optional<Meaning> findMeaning(SchemaId id) {
        return read(Keys.of(Keys.ID, id))
                .map(json -> new Meaning(json.path("guid").asText(), Fingerprints.of(json)));
    }

    /** Of an ID that a version uses. */
    public Meaning meaning(SchemaId id) {
        return findMeaning(id).orElseThrow(() -> missing(id));
    }

    /** Of an ID that a version uses. */
    public Definition definition(SchemaId id) {
        return read(Keys.of(Keys.SCHEMA, id)).map(Definition::of).orElseThrow(() -> missing(id));
    }

    /** The existing schemas with this identity and contract, in the order of their IDs. */
    public Stream<SchemaId> find(String context, Fingerprints fingerprints) {
        return store.stream(Keys.of(Keys.IDENTITY, fingerprints.identity(), fingerprints.contract(), context))
                .map(Keys::lastId);
    }

    public boolean isGuidAvailable(String guid, Fingerprints fingerprints) {
        return read(Keys.of(Keys.GUID, guid))
                .map(json -> Fingerprints.of(json).meansTheSameAs(fingerprints))
                .orElse(true);
    }

    public Stream<SchemaId> withGuid(String guid) {
        return store.stream(Keys.of(Keys.GUID_ID, guid)).map(Keys::lastId);
    }

    /** The existing schemas that reference a version directly. */
    public Stream<SchemaId> referrers(Subject subject, int version) {
        return store.stream(Keys.of(Keys.REFERRER, subject, version)).map(Keys::lastId);
    }

    public boolean isReferenced(Subject subject) {
        return store.stream(Keys.of(Keys.REFERRER, subject)).findAny().isPresent();
    }

    /** Stores a schema that does not exist. The caller adds a version that uses it. */
    public void add(SchemaId id, Meaning meaning, Definition definition) {
        Fingerprints fingerprints = meaning.fingerprints();
        boolean isIdAvailable = findMeaning(id)
                .map(earlier -> earlier.fingerprints().meansTheSameAs(fingerprints))
                .orElse(true);
        if (!isIdAvailable || !isGuidAvailable(meaning.guid(), fingerprints)) {
            throw new FreshetException(
                    ErrorKind.INTERNAL, "ID " + id + " or GUID " + meaning.guid() + " already has another meaning");
        }
        contexts.add(id.context());
        contexts.reserve(id);
        store.set(Keys.of(Keys.ID, id), Json.write(fingerprints.toJson().put("guid", meaning.guid())));
        store.set(Keys.of(Keys.SCHEMA, id), Json.write(definition.write(Json.object())));
        if (store.get(Keys.of(Keys.GUID, meaning.guid())) == null) {
            store.set(Keys.of(Keys.GUID, meaning.guid()), Json.write(fingerprints.toJson()));
        }
        index(id, meaning, definition, "");
    }

    void remove(SchemaId id) {
        index(id, meaning(id), definition(id), null);
        store.set(Keys.of(Keys.SCHEMA, id), null);
    }

    private void index(SchemaId id, Meaning meaning, Definition definition, @Nullable String value) {
        Fingerprints fingerprints = meaning.fingerprints();
        store.set(Keys.of(Keys.IDENTITY, fingerprints.identity(), fingerprints.contract(), id), value);
        store.set(Keys.of(Keys.GUID_ID, meaning.guid(), id), value);
        for (SchemaReference reference : definition.references()) {
            store.set(Keys.of(Keys.REFERRER, reference.target(id.context()), reference.version(), id), value);
        }
    }

    private Optional<ObjectNode> read(String key) {
        return Optional.ofNullable(store.get(key)).map(Json::ofStored);
    }

    private static FreshetException missing(SchemaId id) {
        return new FreshetException(
                ErrorKind.CORRUPT, "Schema " + id + " is in use, but the store does not contain it");
    }
}
