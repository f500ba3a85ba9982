// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/** The configuration of a subject, a context or the registry, as {@code GET /config} returns it. Never modified. */
public record Config(ObjectNode json) {
    private static final String LEVEL = "compatibilityLevel";

    public static Config empty() {
        return new Config(Json.object());
    }

    public static Config defaults() {
        return new Config(Json.object().put(LEVEL, Level.BACKWARD.name()));
    }

    /** Reads the body of {@code PUT /config}. A setting that would have no effect is rejected. */
    public static Config ofRequest(ObjectNode body) {
        ObjectNode json = Json.object();
        body.forEachEntry((name, value) -> {
            if (value.isNull()) {
                return;
            }
            switch (name) {
                case "compatibility", LEVEL ->
                    json.put(LEVEL, Level.parse(value.asText()).name());
                case "alias", "compatibilityGroup" -> json.put(name, Json.text(body, name));
                case "normalize" -> json.set(name, Json.field(body, name, JsonNode::isBoolean, "true or false"));
                case "defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet" ->
                    json.set(name, Json.field(body, name, JsonNode::isObject, "an object"));
                default -> {
                    boolean isStrict =
                            name.equals("compatibilityPolicy") && value.asText().equals("STRICT");
                    if (!isStrict && (!value.isBoolean() || value.booleanValue())) {
                        throw ApiError.unsupported("the configuration '" + name + "'. Remove it from the request");
                    }
                }
            }
        });
        return new Config(json);
    }

    /** The fields of {@code later} replace these. */
    public Config with(Config later) {
        ObjectNode merged = Json.object().setAll(json);
        return new Config(merged.setAll(later.json));
    }

    public Config withLevel(Level level) {
        return with(new Config(Json.object().put(LEVEL, level.name())));
    }

    /** As the response to {@code PUT /config} has it. */
    public ObjectNode toRequest() {
        ObjectNode request = Json.object();
        json.forEachEntry((name, value) -> request.set(name.equals(LEVEL) ? "compatibility" : name, value));
        return request;
    }

    public Level level() {
        return Level.valueOf(json.path(LEVEL).asText(Level.BACKWARD.name()));
    }

    public boolean normalizes() {
        return json.path("normalize").asBoolean();
    }

    /** The metadata property in which versions must agree to be compared; empty if there is none. */
    public String compatibilityGroup() {
        return json.path("compatibilityGroup").asText();
    }

    public Optional<Subject> alias(String context) {
        String alias = json.path("alias").asText();
        return alias.isEmpty() ? Optional.empty() : Optional.of(Subject.parse(alias, context));
    }

    /** A schema's contract on top of the configured defaults, and below the overrides. */
    public Contract complete(Contract contract) {
        return Contract.of(json, "defaultMetadata", "defaultRuleSet")
                .mergedWith(contract)
                .mergedWith(Contract.of(json, "overrideMetadata", "overrideRuleSet"));
    }
}
