// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.copy.RegistryApi.Call;
import io.freshet.schemas.copy.RegistryApi.Reply;
import io.freshet.schemas.copy.SchemaVersion.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads a registry with the requests that all implementations of the API serve. It blocks. */
record RegistryContents(RegistryApi api) {
    static final int PAGE = 1_000;
    private static final int MAX_LISTED = 1_000_000;

    /** A registry may have a page limit below ours, but not below this. */
    private static final int MIN_PAGE = 100;

    /** How registries respond to an endpoint or a parameter that they lack. */
    private static final Set<Integer> UNSUPPORTED = Set.of(400, 404, 405, 422, 501);

    private static final Map<String, String> DELETED = Map.of("deleted", "true");
    private static final List<String> SETTINGS = List.of(
            "compatibilityLevel",
            "compatibilityGroup",
            "alias",
            "normalize",
            "validateFields",
            "validateRules",
            "defaultMetadata",
            "overrideMetadata",
            "defaultRuleSet",
            "overrideRuleSet");

    /** @param isCut whether the registry returned one full page and no way to the next */
    record Listing(Set<String> names, boolean isCut) {}

    /** Of all contexts, with the soft-deleted ones. */
    Listing subjects() {
        Listing listed = list(DELETED, "subjects")
                .orElseThrow(
                        () -> api.failure(Call.get(Map.of(), "subjects"), new Reply(404, MissingNode.getInstance())));
        Set<String> names = new TreeSet<>(listed.names);
        // Some registries list only the default context unless they are asked for another.
        Call call = Call.get(Map.of(), "contexts");
        Reply contexts = api.send(call);
        if (!UNSUPPORTED.contains(contexts.status()) && contexts.status() != 403) {
            for (JsonNode context : api.body(call, contexts)) {
                if (context.asText().startsWith(".") && !context.asText().equals(".")) {
                    list(Map.of("deleted", "true", "subjectPrefix", ":" + context.asText() + ":"), "subjects")
                            .ifPresent(more -> names.addAll(more.names));
                    requireBounded(names, call);
                }
            }
        }
        return new Listing(names, listed.isCut);
    }

    NavigableSet<Integer> versions(String subject, boolean withDeleted) {
        NavigableSet<Integer> versions = new TreeSet<>();
        String[] path = {"subjects", subject, "versions"};
        for (String version :
                list(withDeleted ? DELETED : Map.of(), path).map(Listing::names).orElse(Set.of())) {
            try {
                versions.add(Integer.parseInt(version));
            } catch (NumberFormatException e) {
                throw api.malformed(Call.get(Map.of(), path));
            }
        }
        return versions;
    }

    /** Empty after a 404. A registry that ignores the paging returns all at once, and the same again. */
    private Optional<Listing> list(Map<String, String> filter, String... path) {
        Set<String> names = new HashSet<>();
        int offset = 0;
        while (true) {
            Map<String, String> parameters = new HashMap<>(filter);
            parameters.put("offset", String.valueOf(offset));
            parameters.put("limit", String.valueOf(PAGE));
            Call call = Call.get(parameters, path);
            Reply reply = api.send(call);
            if (reply.status() != 404 && UNSUPPORTED.contains(reply.status())) {
                call = Call.get(filter, path);
                reply = api.send(call);
            }
            if (reply.status() == 404) {
                return offset == 0 ? Optional.empty() : Optional.of(new Listing(names, false));
            }
            JsonNode page = api.body(call, reply);
            if (!page.isArray()) {
                throw api.malformed(call);
            }
            boolean hasNew =
                    names.addAll(page.valueStream().map(JsonNode::asText).toList());
            requireBounded(names, call);
            if (!hasNew || page.size() < MIN_PAGE) {
                return Optional.of(new Listing(names, !hasNew && page.size() == PAGE && names.size() == PAGE));
            }
            offset += page.size();
        }
    }

    private void requireBounded(Set<String> names, Call call) {
        if (names.size() > MAX_LISTED) {
            throw api.malformed(call);
        }
    }

    /** Also if it is soft-deleted. */
    Optional<SchemaVersion> version(Key key) {
        Call call = Call.get(DELETED, "subjects", key.subject(), "versions", String.valueOf(key.version()));
        return api.find(call).map(json -> SchemaVersion.of(key, json).orElseThrow(() -> api.malformed(call)));
    }

    /** What a deserializer of the subject gets for an ID. */
    Optional<String> text(int id, String subject) {
        return api.find(Call.get(Map.of("subject", subject), "schemas", "ids", String.valueOf(id)))
                .map(json -> json.path("schema").asText());
    }

    /** The highest ID that the context of {@code known} has assigned, even if it was deleted; 0 if the registry does not report it. */
    int highestId(SchemaVersion known) {
        return optional(Call.get(
                        Map.of("subject", known.key().subject(), "fetchMaxId", "true"),
                        "schemas",
                        "ids",
                        String.valueOf(known.id())))
                .path("maxId")
                .asInt(0);
    }

    /** The subjects that have the schema at {@code schemas/ids/ID}; empty if the registry does not report them. */
    Set<String> subjectsOf(String id, Map<String, String> scope) {
        Map<String, String> parameters = new HashMap<>(scope);
        parameters.putAll(DELETED);
        return optional(Call.get(parameters, "schemas", "ids", id, "versions"))
                .valueStream()
                .map(version -> version.path("subject").asText())
                .collect(Collectors.toSet());
    }

    /** @param scope a subject, a context, or empty for the registry */
    ObjectNode settings(String scope) {
        return SchemaVersion.select(optional(new Call("GET", configPath(scope), Map.of(), "")), SETTINGS);
    }

    static List<String> configPath(String scope) {
        return scope.isEmpty() ? List.of("config") : List.of("config", scope);
    }

    private JsonNode optional(Call call) {
        Reply reply = api.send(call);
        return UNSUPPORTED.contains(reply.status()) ? MissingNode.getInstance() : api.body(call, reply);
    }
}
