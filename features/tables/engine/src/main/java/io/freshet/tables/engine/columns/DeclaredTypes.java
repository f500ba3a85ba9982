// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.DeclarationParser.Declaration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * The declared types of a field and of the fields below it. Paths pass through lists and maps without a step of their own. A table
 * property keeps the declarations, so that every reader of records converts them in the same way. Immutable once it is parsed.
 */
public final class DeclaredTypes {
    public static final String SETTING = "table.column.types";
    public static final String PROPERTY = "freshet.column-types";

    /** The path of the whole value. */
    public static final String WHOLE = "*";

    /** The value that removes all declarations, and the type that removes those of one field. */
    static final String NO_DECLARATIONS = "none";

    public static final DeclaredTypes NONE = new DeclaredTypes(NO_DECLARATIONS);

    private final String text;
    private final Map<String, DeclaredTypes> below = new HashMap<>();

    /** The parts of the text. Only the root has them. */
    private final List<Declaration> declarations = new ArrayList<>();

    private @Nullable DeclaredType type;

    private DeclaredTypes(String text) {
        this.text = text;
    }

    /** Parses {@code price:decimal(18,2), attrs:map<string,string>}. INVALID, with the reason, if the text is wrong. */
    public static DeclaredTypes parse(String text) {
        if (text.equalsIgnoreCase(NO_DECLARATIONS)) {
            return NONE;
        }
        DeclaredTypes root = new DeclaredTypes(text);
        DeclarationParser.parse(text, declaration -> {
            root.declarations.add(declaration);
            if (declaration.type() != null) {
                root.declare(declaration.path(), declaration.type());
            }
        });
        return root;
    }

    /**
     * These declarations followed by {@code later}. A declaration replaces those of its path, and those above or below it. The result
     * keeps each {@code FIELD:none}, so it can be used as a setting.
     */
    public DeclaredTypes with(DeclaredTypes later) {
        if (later.equals(NONE) || declarations.isEmpty()) {
            return later;
        }
        List<Declaration> all = new ArrayList<>(declarations);
        all.removeIf(earlier -> later.declarations.stream().anyMatch(next -> replaces(next, earlier)));
        all.addAll(later.declarations);
        return of(all);
    }

    /** Whether {@code later} changes or removes one of these declarations, or they would remove its own. */
    public boolean conflictsWith(DeclaredTypes later) {
        return equals(NONE)
                || later.equals(NONE)
                || declarations.stream()
                        .anyMatch(own -> later.declarations.stream()
                                .anyMatch(
                                        other -> !own.equals(other) && (replaces(other, own) || replaces(own, other))));
    }

    private static boolean replaces(Declaration later, Declaration earlier) {
        boolean areTypes = later.type() != null && earlier.type() != null;
        return later.path().equals(earlier.path())
                || (earlier.type() != null && isWithin(earlier.path(), later.path()))
                || (areTypes && isWithin(later.path(), earlier.path()));
    }

    private static boolean isWithin(String path, String parent) {
        return parent.equals("*") ? !(path + ".").startsWith(ColumnNames.KEY + ".") : path.startsWith(parent + ".");
    }

    /** The declarations that the table has after this setting is applied. They contain no {@code FIELD:none}. */
    public DeclaredTypes mergedInto(Table table) {
        DeclaredTypes stored;
        try {
            stored = of(table);
        } catch (FreshetException e) {
            stored = NONE; // the setting replaces an invalid property
        }
        if (stored.equals(this)) {
            return stored;
        }
        List<Declaration> merged = stored.with(this).declarations.stream()
                .filter(declaration -> declaration.type() != null)
                .toList();
        // Release 0.5.0 compares the text of the property with that of the setting.
        if (!merged.isEmpty() && merged.equals(declarations)) {
            return this;
        }
        return Set.copyOf(merged).equals(Set.copyOf(stored.declarations)) ? stored : of(merged);
    }

    private static DeclaredTypes of(List<Declaration> declarations) {
        try {
            return declarations.isEmpty()
                    ? NONE
                    : parse(declarations.stream().map(Declaration::text).collect(Collectors.joining(", ")));
        } catch (FreshetException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot add " + SETTING + " to the earlier declarations: " + e.getMessage()
                            + "; remove some with FIELD:none",
                    e);
        }
    }

    private void declare(String path, DeclaredType declared) {
        DeclaredTypes at = this;
        for (String step : path.split("\\.", -1)) {
            if (at.type != null) {
                break;
            }
            at = at.below.computeIfAbsent(step, name -> new DeclaredTypes(""));
        }
        if (at.type != null || !at.below.isEmpty()) {
            throw RecordErrors.because(
                    "'" + path + "' is declared twice, or together with a field that it contains or belongs to");
        }
        at.type = declared;
    }

    /** The declarations that the table was last published with. */
    public static DeclaredTypes of(Table table) {
        try {
            return parse(table.properties().getOrDefault(PROPERTY, NO_DECLARATIONS));
        } catch (FreshetException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The property " + PROPERTY + " of table " + table.name() + " is not valid: " + e.getMessage()
                            + "; set " + SETTING + " to replace it",
                    e);
        }
    }

    /** The paths of the declared fields. */
    public List<String> paths() {
        return declarations.stream()
                .filter(declaration -> declaration.type() != null)
                .map(Declaration::path)
                .toList();
    }

    /** What {@link #parse} reads. */
    public String text() {
        return text;
    }

    /** Whether any declaration uses this type, also within a list or map. */
    public boolean contains(Type.TypeID id) {
        return (type != null && TypeUtil.find(type.type(), part -> part.typeId() == id) != null)
                || below.values().stream().anyMatch(field -> field.contains(id));
    }

    /** Whether the whole value goes into one column. With other types, {@value #WHOLE} is the name of a field. */
    public boolean isWhole() {
        DeclaredType whole = below.getOrDefault(WHOLE, NONE).type;
        return whole != null && whole.holdsAnyValue();
    }

    /** Null if this field itself is not declared. */
    @Nullable
    DeclaredType type() {
        return type;
    }

    /** Whether the field at {@code path}, or one that contains it, is declared. */
    public boolean covers(String path) {
        DeclaredTypes at = this;
        for (String step : path.split("\\.", -1)) {
            at = at.type == null ? at.below.getOrDefault(step, NONE) : at;
        }
        return at.type != null;
    }

    /** The IDs of the table's columns, list elements and map values that hold JSON text under these declarations. */
    Set<Integer> jsonColumns(Table table) {
        Set<Integer> ids = new HashSet<>();
        FieldPaths.of(table.schema(), ColumnAliases.of(table)).forEach((id, path) -> {
            DeclaredType declared = at(path).type;
            NestedField column = table.schema().findField(id);
            if (declared != null && declared.isJson() && declared.matches(column.type())) {
                while (column.type().isNestedType()) {
                    column = column.type().asNestedType().fields().getLast();
                }
                ids.add(column.fieldId());
            }
        });
        return ids;
    }

    /** The declarations of a field of this object. */
    DeclaredTypes at(String name) {
        if (below.isEmpty()) {
            return NONE;
        }
        DeclaredTypes at = this;
        for (String step : name.split("\\.", -1)) {
            at = at.below.getOrDefault(step, NONE);
        }
        return at;
    }

    /**
     * The columns that contradict their declarations. They keep their types until the table is rewritten.
     *
     * @return the declared type by the column's full name
     */
    public Map<String, Type> conflicts(Table table) {
        Map<Integer, Type> byId = new LinkedHashMap<>();
        Columns columns = new Columns(table.schema().asStruct(), ColumnAliases.of(table));
        List<NestedField> ofFields = columns.row().fields().stream()
                .filter(column -> column.name().equals(ColumnNames.KEY) || !columns.isOwn(column))
                .toList();
        conflictsIn(StructType.of(ofFields), columns.names(), byId);
        Map<String, Type> conflicts = new LinkedHashMap<>();
        byId.forEach((id, declared) -> conflicts.put(table.schema().findColumnName(id), declared));
        return conflicts;
    }

    private void conflictsIn(Type parent, ColumnAliases names, Map<Integer, Type> conflicts) {
        if (!parent.isNestedType()) {
            return;
        }
        for (NestedField column : parent.asNestedType().fields()) {
            DeclaredTypes own = parent.isStructType() ? at(names.fieldOf(column)) : this;
            if (own.type == null) {
                own.conflictsIn(column.type(), names, conflicts);
            } else if (!own.type.matches(column.type())) {
                conflicts.put(column.fieldId(), own.type.type());
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DeclaredTypes declared && text.equals(declared.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
