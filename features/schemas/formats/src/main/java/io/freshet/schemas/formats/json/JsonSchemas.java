// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.SchemaJson;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Schema of draft 4 to 2020-12 with the schemas that it references. References are resolved among these documents only: an
 * address is a name, and is never fetched. Immutable.
 */
public final class JsonSchemas {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** The base of a document without an ID. */
    private static final String NO_ADDRESS = "registry:/";

    /** Relative IDs accumulate, and each resource keeps its address. */
    private static final int MAX_ADDRESS_LENGTH = 1_000;

    /** Keywords whose values are data, in which {@code $id} has no meaning. */
    private static final Set<String> DATA = Set.of("const", "enum", "default", "examples");

    /** Keywords whose values map names to schemas. */
    private static final Set<String> NAMED =
            Set.of("properties", "patternProperties", "definitions", "$defs", "dependencies", "dependentSchemas");

    private final JsonNode root;
    private final Map<String, JsonNode> byName = new HashMap<>();
    private final Map<String, JsonNode> byAddress = new HashMap<>();
    private final Map<JsonNode, Resource> resources = new IdentityHashMap<>();

    /** A document, or a part of one that has its own ID. */
    private record Resource(
            JsonNode document, JsonNode root, String address, boolean appliesSiblings, Map<String, JsonNode> anchors) {}

    private JsonSchemas(RegisteredSchema schema) {
        root = tree(schema.text());
        String base = addDocument(root, NO_ADDRESS);
        for (RegisteredSchema.Reference reference : schema.references()) {
            JsonNode document = tree(reference.text());
            byName.put(reference.name(), document);
            addDocument(document, address(base, withoutFragment(reference.name())));
        }
    }

    /** Fails with INVALID if a document is not JSON or exceeds the limits of {@link SchemaJson}. */
    public static JsonSchemas parse(RegisteredSchema schema) {
        SchemaJson.requireWithinLimits(schema);
        return new JsonSchemas(schema);
    }

    public JsonNode root() {
        return root;
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw SchemaErrors.because("The schema is not valid JSON: " + e.getOriginalMessage());
        } catch (NumberFormatException e) {
            throw SchemaErrors.because("The schema contains a number that is out of range");
        }
    }

    /** Returns the document's base address. */
    private String addDocument(JsonNode document, String address) {
        byAddress.putIfAbsent(address, document);
        Resource resource =
                new Resource(document, document, address, appliesSiblings(document, false), new HashMap<>());
        index(document, resource);
        return resources.getOrDefault(document, resource).address();
    }

    private static boolean appliesSiblings(JsonNode schema, boolean otherwise) {
        return schema.path("$schema").isTextual()
                ? schema.get("$schema").asText().contains("/draft/20")
                : otherwise;
    }

    /** Unknown keywords are searched too: OpenAPI, for example, keeps its schemas under {@code components}. */
    private void index(JsonNode schema, Resource enclosing) {
        if (!schema.isObject()) {
            schema.forEach(element -> index(element, enclosing));
            return;
        }
        Resource resource = identify(schema, enclosing);
        resources.put(schema, resource);
        for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
            if (NAMED.contains(keyword.getKey())) {
                keyword.getValue().forEach(named -> index(named, resource));
            } else if (!DATA.contains(keyword.getKey())) {
                index(keyword.getValue(), resource);
            }
        }
    }

    /** Registers the ID and anchors of a schema, and returns the resource that it belongs to. */
    @SuppressWarnings("ReferenceEquality") // equal schemas can occur in several places
    private Resource identify(JsonNode schema, Resource enclosing) {
        JsonNode keyword = schema.has("$id") ? schema.get("$id") : schema.path("id");
        String id = keyword.isTextual() ? keyword.asText() : "";
        Resource resource = enclosing;
        // The ID of a document is honored in all drafts: a $ref to one of its definitions is a common root.
        boolean isIgnored = schema.has("$ref")
                && schema != enclosing.document()
                && !appliesSiblings(schema, enclosing.appliesSiblings());
        if (!withoutFragment(id).isEmpty() && !isIgnored) {
            String address = address(enclosing.address(), withoutFragment(id));
            // Generators repeat the document's address in the IDs of its parts.
            if (!address.equals(enclosing.address())) {
                resource = new Resource(
                        enclosing.document(),
                        schema,
                        address,
                        appliesSiblings(schema, enclosing.appliesSiblings()),
                        new HashMap<>());
                byAddress.putIfAbsent(address, schema);
            }
        }
        for (String anchor : List.of(
                fragment(id),
                schema.path("$anchor").asText(),
                schema.path("$dynamicAnchor").asText())) {
            if (!anchor.isEmpty()) {
                resource.anchors().putIfAbsent(anchor, schema);
            }
        }
        return resource;
    }

    /** Whether the keywords beside the {@code $ref} of {@code schema} apply. Drafts before 2019-09 ignore them. */
    public boolean appliesSiblings(JsonNode schema) {
        Resource resource = resources.get(schema);
        return resource != null && resource.appliesSiblings();
    }

    /**
     * The target of a reference. It is a missing node if the document has no such part, or if it is a meta-schema.
     *
     * @param from the schema that contains the reference
     * @throws io.freshet.common.FreshetException INVALID if the referenced document is unknown
     */
    public JsonNode resolve(JsonNode from, String reference) {
        Resource resource = resources.getOrDefault(from, resources.get(root));
        String name = withoutFragment(reference);
        JsonNode document = resource == null ? null : document(resource, name);
        if (document == null) {
            if (name.startsWith("http://json-schema.org/") || name.startsWith("https://json-schema.org/")) {
                return MissingNode.getInstance();
            }
            throw SchemaErrors.because("The schema references " + reference
                    + ", which is not in the schema registry; register it and add it to the schema's references");
        }
        JsonNode target = part(document, fragment(reference));
        // Generators give nested schemas IDs, but still write pointers from the root of the document.
        return target.isMissingNode() && name.isEmpty() ? part(documentOf(from), fragment(reference)) : target;
    }

    private @Nullable JsonNode document(Resource from, String name) {
        if (name.isEmpty()) {
            return from.root();
        }
        JsonNode named = byName.get(name);
        return named != null ? named : byAddress.get(address(from.address(), name));
    }

    /** The whole document that contains a schema. */
    public JsonNode documentOf(JsonNode schema) {
        Resource resource = resources.get(schema);
        return resource == null ? root : resource.document();
    }

    private JsonNode part(JsonNode document, String fragment) {
        JsonNode part = literalPart(document, percentDecoded(fragment));
        return part.isMissingNode() ? literalPart(document, fragment) : part;
    }

    private JsonNode literalPart(JsonNode document, String fragment) {
        if (fragment.isEmpty() || fragment.startsWith("/")) {
            return document.at(fragment);
        }
        Resource resource = resources.get(document);
        return resource == null
                ? MissingNode.getInstance()
                : resource.anchors().getOrDefault(fragment, MissingNode.getInstance());
    }

    private static String percentDecoded(String fragment) {
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return fragment;
        }
    }

    /** A reference that is not a URI is only a name. */
    private static String address(String base, String reference) {
        String address;
        try {
            URI uri = new URI(base);
            boolean hasNoPath = !uri.isOpaque() && uri.getRawPath().isEmpty();
            address = (hasNoPath ? uri.resolve("/") : uri)
                    .resolve(new URI(reference))
                    .normalize()
                    .toString();
        } catch (URISyntaxException e) {
            address = reference;
        }
        if (address.length() > MAX_ADDRESS_LENGTH) {
            throw SchemaErrors.because(
                    "The schema has an ID or reference of more than " + MAX_ADDRESS_LENGTH + " characters");
        }
        return address;
    }

    private static String withoutFragment(String reference) {
        int hash = reference.indexOf('#');
        return hash < 0 ? reference : reference.substring(0, hash);
    }

    private static String fragment(String reference) {
        int hash = reference.indexOf('#');
        return hash < 0 ? "" : reference.substring(hash + 1);
    }
}
