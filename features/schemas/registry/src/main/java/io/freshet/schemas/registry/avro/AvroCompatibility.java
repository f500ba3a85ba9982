// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.avro;

import io.freshet.schemas.registry.format.JsonTrees;
import io.freshet.schemas.registry.format.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Type;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaIncompatibilityType;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the types of a reader and a writer as Avro's decoder does, and lets {@link SchemaCompatibility} judge names and primitives. That class
 * is not given whole schemas: it takes exponential time and memory if types are reused, and quadratic time for an enum, and it accepts union
 * branches and defaults that the decoder rejects.
 */
final class AvroCompatibility {
    private static final int MAX_PROBLEMS = 50;

    private final Steps steps = new Steps();
    private final AvroDefaults defaults = new AvroDefaults(steps);
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final Map<Schema, Set<Schema>> seen = new IdentityHashMap<>();
    private final List<String> problems = new ArrayList<>();

    /** @param path the reader's field names, or empty at the top level */
    private record Pair(Schema reader, Schema writer, String path) {}

    private AvroCompatibility() {}

    static List<String> problems(Schema reader, Schema writer) {
        AvroCompatibility check = new AvroCompatibility();
        check.add(reader, writer, "");
        while (!check.pending.isEmpty() && check.problems.size() < MAX_PROBLEMS) {
            check.compare(check.pending.remove());
        }
        return List.copyOf(check.problems);
    }

    private void add(Schema reader, Schema writer, String path) {
        steps.take(10);
        if (!isNamed(reader)
                || seen.computeIfAbsent(reader, key -> Collections.newSetFromMap(new IdentityHashMap<>(2)))
                        .add(writer)) {
            pending.add(new Pair(reader, writer, JsonTrees.abbreviate(path)));
        }
    }

    private void compare(Pair pair) {
        Schema reader = pair.reader();
        Schema writer = pair.writer();
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> add(reader, branch, pair.path()));
        } else if (reader.isUnion()) {
            Schema branch = branchFor(reader, writer);
            if (branch != null) {
                add(branch, writer, pair.path());
            } else {
                report(
                        SchemaIncompatibilityType.MISSING_UNION_BRANCH,
                        pair.path(),
                        "the writer may write " + describe(writer) + ", but the reader's union " + describe(reader)
                                + " has no branch for it. Keep the branch in the reader's union");
            }
        } else if (reader.getType() == Type.RECORD && writer.getType() == Type.RECORD) {
            compareRecords(pair);
        } else if (reader.getType() == Type.ARRAY && writer.getType() == Type.ARRAY) {
            add(reader.getElementType(), writer.getElementType(), pair.path() + "[]");
        } else if (reader.getType() == Type.MAP && writer.getType() == Type.MAP) {
            add(reader.getValueType(), writer.getValueType(), pair.path() + "{}");
        } else if (reader.getType() != writer.getType()) {
            if (!isPromotable(reader, writer)) {
                report(
                        SchemaIncompatibilityType.TYPE_MISMATCH,
                        pair.path(),
                        "the reader's type " + describe(reader) + " cannot read the writer's type " + describe(writer)
                                + ". Keep the type, or add a field with another name");
            }
        } else if (isNamed(reader)) {
            compareNames(pair);
            if (reader.getType() == Type.ENUM) {
                compareSymbols(pair);
            } else if (reader.getFixedSize() != writer.getFixedSize()) {
                report(SchemaIncompatibilityType.FIXED_SIZE_MISMATCH, pair);
            }
        }
    }

    private void compareNames(Pair pair) {
        steps.take(pair.reader().getAliases().size());
        if (!SchemaCompatibility.schemaNameEquals(pair.reader(), pair.writer())) {
            report(SchemaIncompatibilityType.NAME_MISMATCH, pair);
        }
    }

    private void compareSymbols(Pair pair) {
        Schema reader = pair.reader();
        List<String> written = pair.writer().getEnumSymbols();
        steps.take(written.size());
        boolean hasDefault = reader.getEnumDefault() != null && reader.hasEnumSymbol(reader.getEnumDefault());
        if (!hasDefault && !written.stream().allMatch(reader::hasEnumSymbol)) {
            report(SchemaIncompatibilityType.MISSING_ENUM_SYMBOLS, pair);
        }
    }

    private void compareRecords(Pair pair) {
        Schema reader = pair.reader();
        Schema writer = pair.writer();
        compareNames(pair);
        // The decoder renames the writer's fields: an alias takes a field away from the reader's field of that name.
        Map<String, String> renamed = new HashMap<>();
        for (Schema.Field field : reader.getFields()) {
            steps.take(1 + field.aliases().size());
            field.aliases().forEach(alias -> renamed.put(alias, field.name()));
        }
        boolean appliesAliases = reader.getFullName().equals(writer.getFullName())
                || reader.getAliases().contains(writer.getFullName());
        Map<String, Schema.Field> written = new HashMap<>();
        steps.take(writer.getFields().size());
        for (Schema.Field field : writer.getFields()) {
            String name = renamed.getOrDefault(field.name(), field.name());
            if (!appliesAliases && !name.equals(field.name())) {
                report(
                        "ALIAS_NOT_APPLIED",
                        path(pair, name),
                        "the field's alias has no effect, because the record's full name changed too. Add "
                                + writer.getFullName() + " to the aliases of " + reader.getFullName());
            }
            Schema.Field other = written.put(name, field);
            if (other != null) {
                report(
                        "AMBIGUOUS_ALIAS",
                        path(pair, name),
                        "the reader's field matches the writer's fields '" + other.name() + "' and '" + field.name()
                                + "'. Remove the alias");
            }
        }
        for (Schema.Field field : reader.getFields()) {
            Schema.Field source = written.get(field.name());
            if (source != null) {
                add(field.schema(), source.schema(), path(pair, field.name()));
            } else if (!defaults.isValid(field)) {
                report(
                        SchemaIncompatibilityType.READER_FIELD_MISSING_DEFAULT_VALUE,
                        path(pair, field.name()),
                        field.hasDefaultValue()
                                ? "the writer lacks the field, and the reader's default is not a valid "
                                        + describe(field.schema()) + ". Correct the default"
                                : "the writer lacks the field, and the reader has no default for it. "
                                        + "Only a field with a default can be added or removed");
            }
        }
    }

    /** The branch that the decoder chooses: by full name or alias, then a record by its simple name, then by promotion. */
    private @Nullable Schema branchFor(Schema union, Schema writer) {
        Integer index = union.getIndexNamed(writer.getFullName());
        if (index != null && union.getTypes().get(index).getType() == writer.getType()) {
            return union.getTypes().get(index);
        }
        Schema similar = null;
        for (Schema branch : union.getTypes()) {
            steps.take(1);
            if (isNamed(writer) && branch.getType() == writer.getType()) {
                Set<String> aliases = branch.getAliases();
                steps.take(aliases.size());
                if (aliases.contains(writer.getFullName())) {
                    return branch;
                }
                if (similar == null
                        && writer.getType() == Type.RECORD
                        && branch.getName().equals(writer.getName())) {
                    similar = branch;
                }
            } else if (isPromotable(branch, writer)) {
                return branch;
            }
        }
        return similar;
    }

    /** Without properties, because Avro prints both schemas into its result. */
    private static boolean isPromotable(Schema reader, Schema writer) {
        return isPrimitive(reader)
                && isPrimitive(writer)
                && SchemaCompatibility.checkReaderWriterCompatibility(
                                Schema.create(reader.getType()), Schema.create(writer.getType()))
                        .getResult()
                        .getIncompatibilities()
                        .isEmpty();
    }

    private static String explain(SchemaIncompatibilityType rule, Pair pair) {
        Schema reader = pair.reader();
        Schema writer = pair.writer();
        return switch (rule) {
            case NAME_MISMATCH ->
                "the reader's type is named " + reader.getFullName() + " and the writer's " + writer.getFullName()
                        + ". Keep the name, or add the writer's name to the reader's aliases";
            case FIXED_SIZE_MISMATCH ->
                "the reader's " + reader.getFullName() + " has " + reader.getFixedSize() + " bytes and the writer's "
                        + writer.getFixedSize() + ". The size cannot change";
            case MISSING_ENUM_SYMBOLS ->
                "the reader's enum " + reader.getFullName() + " lacks the writer's symbols "
                        + JsonTrees.abbreviate(writer.getEnumSymbols().stream()
                                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                                .toList())
                        + ". Keep the symbols, or give the reader's enum a default";
            default -> "the reader's type " + describe(reader) + " cannot read the writer's type " + describe(writer);
        };
    }

    private void report(SchemaIncompatibilityType rule, Pair pair) {
        report(rule, pair.path(), explain(rule, pair));
    }

    private void report(Object rule, String path, String reason) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(rule + " at " + (path.isEmpty() ? "the top level" : "field '" + path + "'") + ": " + reason);
        }
    }

    private static String path(Pair parent, String field) {
        return parent.path().isEmpty() ? field : parent.path() + "." + field;
    }

    private static String describe(Schema type) {
        return type.isUnion()
                ? JsonTrees.abbreviate(type.getTypes().stream()
                        .limit(20)
                        .map(Schema::getFullName)
                        .collect(Collectors.joining(", ", "[", "]")))
                : type.getFullName();
    }

    private static boolean isNamed(Schema type) {
        return type.getType() == Type.RECORD || type.getType() == Type.ENUM || type.getType() == Type.FIXED;
    }

    private static boolean isPrimitive(Schema type) {
        return !isNamed(type) && !type.isUnion() && type.getType() != Type.ARRAY && type.getType() != Type.MAP;
    }
}
