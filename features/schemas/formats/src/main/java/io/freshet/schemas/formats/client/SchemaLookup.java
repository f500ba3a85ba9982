// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.client.SubjectVersions.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The requests for one schema and its references, and the bytes and the time that they have used. Not thread-safe. */
final class SchemaLookup {
    static final int MAX_REFERENCES = 1_000;
    static final int MAX_REFERENCE_DEPTH = 50;

    /** Of the responses for one schema and its references. */
    static final int MAX_TOTAL_BYTES = 8 << 20;

    private static final int MAX_VERSIONS = 1_000;
    private static final long MAX_SUBJECT_CHARACTERS = 16 << 20;

    /** The successful requests of one lookup may together take this many timeouts. */
    private static final int TIMEOUTS_PER_LOOKUP = 3;

    private static final Set<String> TYPES = Set.of("AVRO", "PROTOBUF", "JSON");

    private final RegistryRequests requests;
    private final Map<String, Reference> references = new LinkedHashMap<>();

    /** The paths from the schema to the reference that is being fetched. */
    private final Set<String> ancestors = new HashSet<>();

    private int referenceCount;
    private long totalBytes;
    private long totalNanos;

    SchemaLookup(RegistryRequests requests) {
        this.requests = requests;
    }

    RegisteredSchema byId(SchemaId id, String subject) {
        List<RegisteredSchema> meanings = meanings(id, subject);
        if (meanings.size() > 1) {
            throw ambiguous(id, subject);
        }
        return meanings.get(0);
    }

    /** The different schemas that the ID can stand for in a record of the subject; not empty. */
    List<RegisteredSchema> meanings(SchemaId id, String subject) {
        SubjectContexts contexts = contexts(subject);
        if (id.guid() != null) {
            return ofGuid(id, contexts);
        }
        List<RegisteredSchema> own = ofSubject(id, contexts, contexts.candidates());
        if (own.isEmpty()) {
            own = inContexts(id, subject, contexts.withTopicRecordName(id.id()).stream());
        }
        if (!own.isEmpty()) {
            return own;
        }
        JsonNode schema = getWithSubject("/schemas/ids/" + id, subject, SchemaLookup::isSchema)
                .orElseThrow(() -> noSchema(id));
        RegisteredSchema chosen =
                resolve(schema, schema.path("references").isEmpty() ? "" : context(schema, id, subject));
        // Any topic can use a subject that is named after a record.
        List<RegisteredSchema> shared = inContexts(
                id, subject, contexts.withRecordName(id.id(), "").stream().filter(context -> !context.isEmpty()));
        return Stream.concat(Stream.of(chosen), shared.stream()).distinct().toList();
    }

    private List<RegisteredSchema> ofSubject(SchemaId id, SubjectContexts contexts, List<String> candidates) {
        return inContexts(
                id, contexts.subject(), candidates.stream().filter(context -> contexts.has(context, id.id(), true)));
    }

    private List<RegisteredSchema> inContexts(SchemaId id, String subject, Stream<String> contexts) {
        return contexts.map(context -> {
                    String path = "/schemas/ids/" + id + "?subject=";
                    // The second form is for registries that treat the subject as a filter.
                    JsonNode schema = get(path + Subjects.escape(context + subject), SchemaLookup::isSchema)
                            .or(() -> get(path + Subjects.escape(context), SchemaLookup::isSchema))
                            .orElseThrow(() -> noSchema(id));
                    return resolve(schema, context);
                })
                .distinct()
                .toList();
    }

    /** A GUID covers the names of the references. Only in the built-in registry does it also cover their targets. */
    private List<RegisteredSchema> ofGuid(SchemaId id, SubjectContexts contexts) {
        JsonNode schema = get("/schemas/guids/" + id, SchemaLookup::isSchema).orElseThrow(() -> noSchema(id));
        if (schema.path("references").isEmpty()) {
            return List.of(resolve(schema, ""));
        }
        List<JsonNode> ids =
                getOptional("/schemas/guids/" + id + "/ids").valueStream().toList();
        if (ids.isEmpty() && schema.hasNonNull("subject")) {
            return List.of(
                    resolve(schema, Subjects.context(schema.path("subject").asText())));
        }
        List<String> candidates = ids.size() == 1 ? List.of() : contexts.candidates();
        List<JsonNode> possible = SubjectContexts.prefer(ids, one -> candidates.contains(contextOf(one)));
        List<String> found =
                SubjectContexts.prefer(
                                possible,
                                one -> contexts.has(
                                        contextOf(one), one.path("id").asInt(), true))
                        .stream()
                        .map(SchemaLookup::contextOf)
                        .toList();
        if (found.isEmpty()) {
            found = candidates.isEmpty() ? List.of("") : candidates;
        }
        return found.stream()
                .limit(requests.connection() instanceof RegistryConnection.BuiltIn ? 1 : SubjectContexts.MAX_SEARCHED)
                .map(context -> resolve(schema, context))
                .distinct()
                .toList();
    }

    SubjectVersions versions(String subject, SubjectVersions known) {
        JsonNode latest = get(versionPath(subject, "latest"), SchemaLookup::isSchema)
                .orElseThrow(
                        () -> SchemaErrors.because("The schema registry has no version latest of subject " + subject));
        int latestNumber = latest.path("version").asInt();
        int latestId = latest.path("id").asInt();
        NavigableSet<Integer> numbers = new TreeSet<>(Comparator.reverseOrder());
        numbers.add(latestNumber);
        get("/subjects/" + Subjects.escape(subject) + "/versions?deleted=true", JsonNode::isArray)
                .ifPresent(listed -> listed.forEach(number -> numbers.add(number.asInt())));
        List<Integer> knownNumbers =
                known.newestFirst().stream().map(Version::number).toList();
        if (latestNumber == known.latest()
                && latestId == known.latestId()
                && knownNumbers.equals(List.copyOf(numbers))) {
            return known;
        }
        List<Version> versions = new ArrayList<>();
        long characters = 0;
        for (int number : numbers) {
            SchemaLookup own = new SchemaLookup(requests);
            Optional<JsonNode> found = number == latestNumber
                    ? Optional.of(latest)
                    : own.get(versionPath(subject, Integer.toString(number)) + "?deleted=true", SchemaLookup::isSchema);
            if (found.isPresent()) {
                String context = Subjects.context(found.get().path("subject").asText(subject));
                RegisteredSchema schema = own.resolve(found.get(), context);
                versions.add(new Version(number, schema));
                characters += schema.length();
            }
            if (characters > MAX_SUBJECT_CHARACTERS || numbers.size() > MAX_VERSIONS) {
                throw SchemaErrors.because("The subject " + subject + " has more than " + MAX_VERSIONS + " versions or "
                        + MAX_SUBJECT_CHARACTERS + " characters; register the versions in use under a new subject");
            }
        }
        return new SubjectVersions(latestNumber, latestId, List.copyOf(versions));
    }

    boolean isRegisteredUnder(SchemaId id, String subject) {
        SubjectContexts contexts = contexts(subject);
        List<String> candidates = contexts.candidates();
        List<String> found = id.guid() == null ? contextsOfId(id, contexts, candidates) : contextsOfGuid(id, subject);
        List<String> permitted = found.isEmpty() ? List.of() : contexts.permitted(candidates);
        if (!permitted.isEmpty() && found.stream().noneMatch(permitted::contains)) {
            throw SchemaErrors.because(
                    "Schema " + id + " is in a context that the topic does not use: subject " + subject
                            + " is read-only in another context, or an alias or the registry's URL selects another context");
        }
        return !found.isEmpty();
    }

    private List<String> contextsOfId(SchemaId id, SubjectContexts contexts, List<String> candidates) {
        String subject = contexts.subject();
        if (candidates.size() > 1 && ofSubject(id, contexts, candidates).size() > 1) {
            throw ambiguous(id, subject);
        }
        List<String> found = candidates.stream()
                .filter(context -> contexts.has(context, id.id(), false))
                .toList();
        if (!found.isEmpty()) {
            return found;
        }
        JsonNode versions = getWithSubject("/schemas/ids/" + id + "/versions", subject, JsonNode::isArray)
                .orElseThrow(() -> noSchema(id));
        return named(versions, subject)
                .map(name -> contexts.selected().orElse(Subjects.context(name)))
                .toList();
    }

    private List<String> contextsOfGuid(SchemaId id, String subject) {
        return get("/schemas/guids/" + id + "/ids", JsonNode::isArray)
                .filter(found -> !found.isEmpty())
                .orElseThrow(() -> noSchema(id))
                .valueStream()
                .limit(SubjectContexts.MAX_SEARCHED)
                .filter(one -> {
                    String path = "/schemas/ids/" + one.path("id").asInt() + "/versions?subject="
                            + Subjects.escape(":" + one.path("context").asText(".") + ":");
                    return get(path, JsonNode::isArray)
                            .flatMap(versions -> named(versions, subject).findAny())
                            .isPresent();
                })
                .map(SchemaLookup::contextOf)
                .toList();
    }

    private static Stream<String> named(JsonNode versions, String subject) {
        return versions.valueStream()
                .map(version -> version.path("subject").asText())
                .filter(name -> Subjects.withoutContext(name).equals(subject));
    }

    private static String contextOf(JsonNode idOfGuid) {
        return Subjects.prefix(idOfGuid.path("context").asText("."));
    }

    private SubjectContexts contexts(String subject) {
        Map<String, JsonNode> responses = new HashMap<>();
        return new SubjectContexts(
                subject, requests.connection().context(), path -> responses.computeIfAbsent(path, this::getOptional));
    }

    /** Older registries do not return the subject with a schema, and may lack the endpoint that lists its subjects. */
    private String context(JsonNode schema, SchemaId id, String subject) {
        if (schema.hasNonNull("subject")) {
            return Subjects.context(schema.path("subject").asText(""));
        }
        String path = "/schemas/ids/" + id + "/versions?deleted=true&subject=" + Subjects.escape(subject);
        return count(requests.getIfSupported(path, JsonNode::isArray))
                .map(versions ->
                        Subjects.context(versions.path(0).path("subject").asText()))
                .orElse("");
    }

    private RegisteredSchema resolve(JsonNode schema, String context) {
        String type = schema.path("schemaType").asText("AVRO");
        if (!TYPES.contains(type)) {
            throw SchemaErrors.because("The schema has an unknown type; it must be AVRO, PROTOBUF or JSON");
        }
        references.clear();
        referenceCount = 0;
        addReferences(schema, context);
        return new RegisteredSchema(type, schema.path("schema").asText(), List.copyOf(references.values()));
    }

    private void addReferences(JsonNode schema, String context) {
        JsonNode listed = schema.path("references");
        if (listed.size() > MAX_REFERENCES) {
            throw tooManyReferences();
        }
        for (JsonNode reference : listed) {
            String name = reference.path("name").asText();
            if (!references.containsKey(name)) {
                add(
                        name,
                        Subjects.inContext(context, reference.path("subject").asText()),
                        reference.path("version").asText());
            }
        }
    }

    /** The version -1 stands for the latest one. */
    private void add(String name, String subject, String version) {
        if (!version.matches("latest|-?[0-9]{1,10}")) {
            throw SchemaErrors.because("The schema has a reference with an invalid version");
        }
        // Old records still need a version that was soft-deleted.
        String path = versionPath(subject, version) + "?deleted=true";
        if (!ancestors.add(path)) {
            throw SchemaErrors.because("The references of the schema form a cycle");
        }
        if (++referenceCount > MAX_REFERENCES || ancestors.size() > MAX_REFERENCE_DEPTH) {
            throw tooManyReferences();
        }
        JsonNode used = get(path, SchemaLookup::isSchema)
                .orElseThrow(() ->
                        SchemaErrors.because("The schema registry does not have a schema that this schema references"));
        addReferences(used, Subjects.context(subject));
        references.put(name, new Reference(name, used.path("schema").asText()));
        ancestors.remove(path);
    }

    /**
     * The subject lets a registry search its contexts for an ID. Some registries treat it as a filter instead, and a schema may be
     * registered under the name of its record type, so the request is repeated without it.
     */
    private Optional<JsonNode> getWithSubject(String path, String subject, Predicate<JsonNode> isExpected) {
        return count(requests.getIfSupported(path + "?subject=" + Subjects.escape(subject), isExpected))
                .or(() -> get(path, isExpected));
    }

    private Optional<JsonNode> get(String path, Predicate<JsonNode> isExpected) {
        requireTimeLeft();
        return count(requests.get(path, isExpected));
    }

    private JsonNode getOptional(String path) {
        requireTimeLeft();
        RegistryRequests.Result result;
        try {
            result = requests.getIfSupported(path, body -> true);
        } catch (FreshetException e) {
            // The built-in registry's form of a 403: in this context, the ID belongs to another topic.
            if (e.kind() != ErrorKind.INVALID && e.kind() != ErrorKind.DENIED) {
                throw e;
            }
            return MissingNode.getInstance();
        }
        return count(result).orElse(MissingNode.getInstance());
    }

    private void requireTimeLeft() {
        long maxNanos = requests.timeout().toNanos() * TIMEOUTS_PER_LOOKUP;
        if (totalNanos > maxNanos) {
            throw requests.unavailable("took more than " + TimeUnit.NANOSECONDS.toMillis(maxNanos)
                    + " ms to return a schema with its references");
        }
    }

    private Optional<JsonNode> count(RegistryRequests.Result result) {
        totalNanos += result.nanos();
        totalBytes += result.heapBytes();
        if (totalBytes > MAX_TOTAL_BYTES) {
            throw SchemaErrors.because("The schema and its references are larger than " + MAX_TOTAL_BYTES + " bytes");
        }
        return result.body();
    }

    private static boolean isSchema(JsonNode body) {
        return body.hasNonNull("schema");
    }

    private static String versionPath(String subject, String version) {
        return "/subjects/" + Subjects.escape(subject) + "/versions/" + version;
    }

    private static FreshetException noSchema(SchemaId id) {
        return SchemaErrors.because(
                "The schema registry has no schema with " + (id.guid() == null ? "ID " : "GUID ") + id);
    }

    private static FreshetException ambiguous(SchemaId id, String subject) {
        return SchemaErrors.because("Schema " + id
                + " is ambiguous: it stands for different schemas in several contexts for subject " + subject
                + ". Select the topic's context: set table.schema.registry to the registry's URL"
                + " with /contexts/.NAME, or with /contexts/:.: for the default context");
    }

    private static FreshetException tooManyReferences() {
        return SchemaErrors.because("The schema has more than " + MAX_REFERENCES + " references, or more than "
                + MAX_REFERENCE_DEPTH + " levels of them");
    }
}
