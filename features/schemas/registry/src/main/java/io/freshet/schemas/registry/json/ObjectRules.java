// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import io.freshet.schemas.registry.json.Patterns.Match;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The reader's keywords for the properties of objects. */
record ObjectRules(Inclusion inclusion, Node reader, WriterConstraints written, Problems problems) {
    private static final List<String> DEPENDENCIES = List.of("dependencies", "dependentRequired", "dependentSchemas");

    void check() {
        reader.required.stream()
                .filter(name -> !written.required.contains(name))
                .limit(20)
                .forEach(this::reportRequired);
        Set<String> names = new LinkedHashSet<>(reader.named("properties").keySet());
        if (reader.has("patternProperties") || reader.has("additionalProperties")) {
            written.nodes.forEach(node -> names.addAll(node.named("properties").keySet()));
        }
        inclusion.steps.take(names.size());
        for (String name : names) {
            if (!problems.isFull()) {
                checkProperty(name);
            }
        }
        checkUnnamedProperties();
        checkDependencies();
        if (reader.has("propertyNames")) {
            WriterConstraints name =
                    inclusion.written(written.all("propertyNames")).and(inclusion.cases.kind(Kind.STRING));
            problems.addAll(inclusion.check(reader.one("propertyNames"), name));
        }
        if (reader.has("unevaluatedProperties")
                && !reader.one("unevaluatedProperties").acceptsAnything()) {
            problems.addUnjudged("unevaluatedProperties");
        }
    }

    /** What is known about the value of a property. */
    static WriterConstraints property(Inclusion inclusion, WriterConstraints object, String name) {
        List<Node> schemas = new ArrayList<>();
        for (Node node : object.nodes) {
            Node declared = node.named("properties").get(name);
            boolean isAdditional = declared == null;
            if (declared != null) {
                schemas.add(declared);
            }
            for (Map.Entry<String, Node> pattern :
                    node.named("patternProperties").entrySet()) {
                Match match = inclusion.patterns.match(pattern.getKey(), name);
                isAdditional &= match == Match.NO;
                if (match == Match.YES) {
                    schemas.add(pattern.getValue());
                }
            }
            if (isAdditional) {
                schemas.addAll(node.all("additionalProperties"));
            }
        }
        inclusion.steps.take(object.nodes.size());
        return inclusion.written(schemas);
    }

    private void reportRequired(String name) {
        problems.add(
                "REQUIRED_PROPERTY_ADDED",
                "the reader requires the property " + Problems.quote(name)
                        + ", but the writer may omit it. Keep it optional; a default does not help, because validators do not fill it in");
    }

    private void checkProperty(String name) {
        WriterConstraints value = property(inclusion, written, name);
        Node declared = reader.named("properties").get(name);
        if (declared != null) {
            List<String> found = inclusion.check(declared, value);
            if (!found.isEmpty() && isUndeclared(name) && value.nodes.stream().allMatch(Node::acceptsAnything)) {
                problems.addProperty(
                        "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
                        name,
                        "the reader restricts the property " + Problems.quote(name)
                                + ", which the writer does not declare. The writer's object is open (it lacks \"additionalProperties\": false), so "
                                + "its records may already contain that property with any value. To add optional properties under BACKWARD, close the "
                                + "object: register one version with \"additionalProperties\": false while the subject's level is NONE. "
                                + "An open object can gain optional properties under FORWARD, and lose them under BACKWARD");
            } else {
                problems.addAll(found);
            }
        }
        boolean isAdditional = declared == null;
        for (Map.Entry<String, Node> pattern : reader.named("patternProperties").entrySet()) {
            Match match = inclusion.patterns.match(pattern.getKey(), name);
            isAdditional &= match != Match.YES;
            if (match == Match.YES) {
                problems.addAll(inclusion.check(pattern.getValue(), value));
            } else if (match == Match.UNKNOWN
                    && !inclusion.holds(pattern.getValue(), value.and(under("patternProperties", pattern.getKey())))) {
                problems.addUnjudged("patternProperties");
            }
        }
        if (isAdditional) {
            Node additional = reader.one("additionalProperties");
            List<String> found = inclusion.check(additional, value);
            if (!found.isEmpty() && additional.kinds.isEmpty()) {
                problems.addProperty(
                        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
                        name,
                        "the writer may write the property " + Problems.quote(name)
                                + ", but the reader does not declare it and has \"additionalProperties\": false. Keep the property in the reader");
            } else {
                problems.addAll(found);
            }
        }
    }

    private boolean isUndeclared(String name) {
        return written.nodes.stream().noneMatch(node -> node.named("properties").containsKey(name));
    }

    /** The properties that neither schema lists by name. */
    private void checkUnnamedProperties() {
        Map<String, Node> patterns = reader.named("patternProperties");
        patterns.forEach((pattern, schema) -> {
            List<Node> known = new ArrayList<>();
            for (Node node : written.nodes) {
                Node same = node.named("patternProperties").get(pattern);
                known.add(
                        same != null ? same : unnamed(node, other -> !inclusion.patterns.areDisjoint(pattern, other)));
            }
            problems.addAll(inclusion.check(schema, inclusion.written(known)));
        });
        if (reader.has("additionalProperties")) {
            Node additional = reader.one("additionalProperties");
            List<String> found = inclusion.check(
                    additional,
                    inclusion.written(written.nodes.stream()
                            .map(node -> unnamed(node, other -> !patterns.containsKey(other)))
                            .toList()));
            if (!found.isEmpty() && additional.kinds.isEmpty()) {
                problems.add(
                        "ADDITIONAL_PROPERTIES_REMOVED",
                        "the reader has \"additionalProperties\": false, but the writer may write "
                                + "properties that the reader does not declare. If no record has any, register this version while the subject's level is NONE");
            } else {
                problems.addAll(found);
            }
        }
    }

    /** An unlisted property matches one of the writer's patterns, or is additional. */
    private Node unnamed(Node writer, Predicate<String> mayMatch) {
        List<Node> branches = new ArrayList<>(List.of(writer.one("additionalProperties")));
        writer.named("patternProperties").forEach((pattern, schema) -> {
            inclusion.steps.take(2);
            if (mayMatch.test(pattern)) {
                branches.add(schema);
            }
        });
        return inclusion.cases.union(branches);
    }

    private void checkDependencies() {
        for (String keyword : DEPENDENCIES) {
            reader.named(keyword).forEach((name, schema) -> {
                WriterConstraints object = written.and(inclusion.cases.kind(Kind.OBJECT))
                        .and(DEPENDENCIES.stream()
                                .flatMap(any -> Stream.of(under(any, name)))
                                .toArray(Node[]::new));
                List<String> found = inclusion.check(schema, object);
                if (!found.isEmpty() && !inclusion.isImpossible(property(inclusion, written, name))) {
                    problems.addAll(found);
                }
            });
        }
    }

    private Node[] under(String keyword, String name) {
        return written.nodes.stream()
                .flatMap(node -> Stream.ofNullable(node.named(keyword).get(name)))
                .toArray(Node[]::new);
    }
}
