// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.avro.AvroInput;
import io.freshet.tables.engine.columns.InexactValue;
import io.freshet.tables.engine.columns.JsonText;
import io.freshet.tables.engine.columns.UnionBranch;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.columns.ValueSchema.Declaration;
import io.freshet.tables.engine.columns.ValueSchema.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/** Derives the columns of one Avro schema, and the readers that decode its values. */
final class AvroColumns {
    /** The only field of a record that has no other columns, where its presence is information. */
    private static final String PRESENT = "_present";

    private static final Map<String, Boolean> EMPTY_RECORD = Map.of(PRESENT, true);

    private final TypeMapping mapping;
    private final AvroJsonText recursive;
    private final SchemaBudget budget = new SchemaBudget();
    private final Map<Integer, Source> sources = new HashMap<>();
    private final Set<String> enclosing = new HashSet<>();
    private final Map<String, List<Set<String>>> fieldAliases = new HashMap<>();
    private int lastId;

    /** Reads the next value. */
    interface Reader {
        @Nullable
        Object read(AvroInput input);
    }

    /**
     * @param type null if the values contain no information
     * @param name of the Avro type
     * @param isUnion whether {@code type} has a field for each branch of a union
     */
    record Node(@Nullable Type type, Reader reader, String name, boolean isUnion) {
        Node(@Nullable Type type, Reader reader) {
            this(type, reader, "", false);
        }
    }

    AvroColumns(TypeMapping mapping) {
        this.mapping = mapping;
        recursive = new AvroJsonText(mapping);
    }

    Map<Integer, Source> sources() {
        return sources;
    }

    Node root(Schema schema) {
        List<Schema> types = schema.isUnion()
                ? schema.getTypes().stream().filter(type -> !type.isNullable()).toList()
                : List.of(schema);
        if (types.size() == 1 && types.get(0).getType() == Schema.Type.RECORD) {
            Schema record = types.get(0);
            sources.put(ValueSchema.RECORD_ID, new Source(record.getFullName(), record.getAliases()));
        }
        return node(schema, 0);
    }

    private int nextId() {
        lastId++;
        return lastId;
    }

    private int declare(String name, Set<String> aliases, Node node) {
        int id = nextId();
        sources.put(id, new Source(name, aliases, new Declaration(node.name(), node.isUnion())));
        return id;
    }

    private Node node(Schema schema, int depth) {
        if (schema.isUnion()) {
            return union(schema.getTypes(), depth);
        }
        budget.count(depth);
        Node node = switch (schema.getType()) {
            case RECORD -> record(schema, depth + 1);
            case ARRAY -> array(element(schema.getElementType(), depth + 1));
            case MAP -> map(element(schema.getValueType(), depth + 1));
            case NULL -> new Node(null, input -> null);
            default -> AvroSimpleTypes.node(schema, mapping);
        };
        return new Node(node.type(), node.reader(), schema.getName(), false);
    }

    private Node record(Schema schema, int depth) {
        if (!enclosing.add(schema.getFullName())) {
            return new Node(Types.StringType.get(), input -> new EmbeddedText(recursive.read(schema, input)));
        }
        List<Set<String>> formerNames = fieldAliases.computeIfAbsent(
                schema.getFullName(),
                name -> schema.getFields().stream()
                        .map(field -> formerNames(field, schema))
                        .toList());
        List<String> names = new ArrayList<>();
        List<Reader> readers = new ArrayList<>();
        List<NestedField> columns = new ArrayList<>();
        for (Schema.Field field : schema.getFields()) {
            Node node = node(field.schema(), depth);
            names.add(field.name());
            readers.add(node.type() == null ? constant(node, null) : node.reader());
            if (node.type() != null) {
                int id = declare(field.name(), formerNames.get(field.pos()), node);
                columns.add(NestedField.optional(id, field.name(), node.type()));
            }
        }
        enclosing.remove(schema.getFullName());
        FieldValues.Names shared = FieldValues.Names.of(names);
        Node node = new Node(columns.isEmpty() ? null : StructType.of(columns), input -> {
            input.count(readers.size());
            @Nullable Object[] values = new Object[readers.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = readers.get(i).read(input);
            }
            return new FieldValues(shared, values);
        });
        return mapping == TypeMapping.V2 && depth > 1
                ? AvroSimpleTypes.ofConnect(schema, node).orElse(node)
                : node;
    }

    /** An alias that another field has as its name must not take that field's column. */
    private static Set<String> formerNames(Schema.Field field, Schema record) {
        Set<String> aliases = field.aliases();
        return aliases.isEmpty()
                ? aliases
                : aliases.stream()
                        .filter(alias -> record.getField(alias) == null)
                        .collect(Collectors.toSet());
    }

    /** Reads a value that contains no information, and returns {@code value} for it. */
    private static Reader constant(Node node, @Nullable Object value) {
        return input -> {
            node.reader().read(input);
            return value;
        };
    }

    /** A record without columns gets one, so that it differs from null and can get fields later. */
    private Node present(Node record) {
        Type type = StructType.of(NestedField.optional(nextId(), PRESENT, Types.BooleanType.get()));
        return new Node(type, constant(record, EMPTY_RECORD), record.name(), false);
    }

    /** A list or map needs a column even if its values contain nothing: its length and keys are information. */
    private Node element(Schema schema, int depth) {
        Node node = node(schema, depth);
        if (node.type() != null) {
            return node;
        }
        return schema.getType() == Schema.Type.RECORD ? present(node) : new Node(Types.StringType.get(), node.reader());
    }

    /** One type, with or without null, is that type. Several types are a struct with a field for each. */
    private Node union(List<Schema> branches, int depth) {
        List<Node> nodes = branches.stream()
                .map(branch -> node(branch, branches.size() > 2 ? depth + 1 : depth))
                .toList();
        List<Node> typed = nodes.stream().filter(node -> node.type() != null).toList();
        boolean keepsType = mapping == TypeMapping.V1 && typed.size() == 1;
        List<Node> all = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            if (node.type() != null || branches.get(i).getType() == Schema.Type.NULL) {
                all.add(node);
            } else {
                all.add(keepsType ? withoutColumn(node) : present(node));
            }
        }
        List<Node> valued = all.stream().filter(node -> node.type() != null).toList();
        if (valued.size() > 1) {
            return struct(all, branches);
        }
        Reader reader = choice(all.stream().map(Node::reader).toList());
        return valued.isEmpty()
                ? new Node(null, reader)
                : new Node(valued.get(0).type(), reader, valued.get(0).name(), false);
    }

    /** Under V1, the column of such a union has the type of its only other branch. */
    private static Node withoutColumn(Node record) {
        InexactValue value = new InexactValue(null, JsonText.of(Map.of(record.name(), Map.of())));
        return new Node(null, constant(record, value));
    }

    private Node struct(List<Node> nodes, List<Schema> branches) {
        List<String> names = branchNames(branches);
        List<NestedField> columns = new ArrayList<>();
        List<Reader> readers = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            String name = names.get(i);
            if (node.type() == null) {
                readers.add(node.reader());
            } else {
                columns.add(NestedField.optional(declare(name, Set.of(), node), name, node.type()));
                readers.add(branch(name, branches.get(i), node.reader()));
            }
        }
        return new Node(StructType.of(columns), choice(readers), "union", true);
    }

    /** The name of a record is information, because two records can have the same fields. */
    private static Reader branch(String name, Schema type, Reader reader) {
        return type.getType() == Schema.Type.RECORD
                ? input -> Collections.singletonMap(name, reader.read(input))
                : input -> new UnionBranch(name, reader.read(input));
    }

    private static Reader choice(List<Reader> branches) {
        return input -> branches.get(input.readIndex(branches.size())).read(input);
    }

    /** The simple names, or the full names with underscores for branches that share a simple name. */
    private static List<String> branchNames(List<Schema> branches) {
        Map<String, Integer> uses = new HashMap<>();
        branches.forEach(branch -> uses.merge(branch.getName(), 1, Integer::sum));
        Set<String> taken = new HashSet<>();
        uses.forEach((name, count) -> {
            if (count == 1) {
                taken.add(name);
            }
        });
        List<String> names = new ArrayList<>();
        for (Schema branch : branches) {
            String name = branch.getName();
            if (uses.getOrDefault(name, 0) > 1) {
                name = branch.getFullName().replace('.', '_');
                while (!taken.add(name)) {
                    name += "_" + names.size();
                }
            }
            names.add(name);
        }
        return names;
    }

    private Node array(Node element) {
        int id = declare("element", Set.of(), element);
        return new Node(Types.ListType.ofOptional(id, element.type()), input -> {
            List<@Nullable Object> values = new ArrayList<>();
            for (long count = input.readBlock(); count > 0; count = input.readBlock()) {
                for (long i = 0; i < count; i++) {
                    input.count(1);
                    values.add(element.reader().read(input));
                }
            }
            return values;
        });
    }

    private Node map(Node value) {
        int id = declare("value", Set.of(), value);
        return new Node(Types.MapType.ofOptional(nextId(), id, Types.StringType.get(), value.type()), input -> {
            Map<String, @Nullable Object> values = new LinkedHashMap<>();
            for (long count = input.readBlock(); count > 0; count = input.readBlock()) {
                for (long i = 0; i < count; i++) {
                    input.count(1);
                    values.put(input.readString(), value.reader().read(input));
                }
            }
            return values;
        });
    }
}
