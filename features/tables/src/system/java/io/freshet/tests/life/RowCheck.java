// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Compares a row with its record. Each value must be in the column of its name or, only if it does not fit there, in {@code _exact}.
 * The row must have no other values.
 */
final class RowCheck {
    /** A table with so many columns may have no room for another field. */
    private static final int NEARLY_FULL = 950;

    private final ColumnRules rules;
    private final Sent record;
    private final JsonNode row;
    private final Column table;
    private final boolean isInTopic;

    /** The entries of {@code _exact} that no value of the record has claimed yet. */
    private final Map<String, String> exact = new HashMap<>();

    /** A value of the record, with the column and the value that the row has for it. */
    private record Cell(String path, Field field, JsonNode expected, Column column, JsonNode actual) {}

    RowCheck(ColumnRules rules, Sent record, JsonNode row, Column table, boolean isInTopic) {
        this.rules = rules;
        this.record = record;
        this.row = row;
        this.table = table;
        this.isInTopic = isInTopic;
        row.path("_exact").forEachEntry((path, text) -> exact.put(path, text.asText()));
    }

    void run(Plan plan) {
        require(row.path(plan.keyColumn()).asText().equals(record.key()), "the key differs");
        require(row.at("/_kafka/timestamp").asLong() == record.timestampMs(), "the timestamp differs");
        if (!plan.format().hasFields()) {
            require(row.path("value").equals(record.value()), "the value differs");
            return;
        }
        Cell whole = new Cell("", Field.ROOT, record.value(), table, row);
        if (!record.value().isObject() && !record.isTombstone()) {
            require(Json.same(Json.parse(exact.getOrDefault("", "")), record.value()), "_exact lacks the whole value");
            exact.remove("");
        }
        checkStruct(whole);
        require(exact.isEmpty(), "_exact has values that the record lacks: " + exact);
    }

    private void check(Cell cell) {
        String field = cell.field().path();
        boolean isWritten = exact.containsKey(cell.path()) || !Json.isAbsent(cell.actual());
        if (Json.isAbsent(cell.expected()) || rules.mustBeHidden(field, record)) {
            require(!isWritten, cell.path() + " must be null");
        } else if (exact.containsKey(cell.path())) {
            checkExact(cell, exact.remove(cell.path()));
        } else if (!Json.isAbsent(cell.actual())) {
            checkColumn(cell);
        } else {
            require(rules.mayBeHidden(field), cell.path() + " is neither in a column nor in _exact");
        }
    }

    private void checkExact(Cell cell, String text) {
        require(Json.same(Json.parse(text), cell.expected()), "_exact has another value for " + cell.path());
        require(
                !fits(cell),
                cell.path() + " is in _exact, but belongs in "
                        + (cell.column().exists() ? "its " + cell.column().kind() : "a new") + " column");
        boolean isNearest = cell.expected().isNumber()
                && cell.actual().isNumber()
                && cell.expected().asDouble() == cell.actual().asDouble();
        require(
                Json.isAbsent(cell.actual()) || isNearest,
                cell.path() + " is in _exact, and its column has another value");
    }

    private boolean fits(Cell cell) {
        JsonNode value = cell.expected();
        String field = cell.field().path();
        if (cell.column().kind().equals("string") && !isElement(cell) && rules.wasDeclaredFor(field, record)) {
            return true;
        }
        if (!Json.hasScalar(value)) {
            return false;
        }
        return switch (cell.column().kind()) {
            case "" -> !rules.mayBeHidden(field) && !field.startsWith(Field.WIDE) && table.count() < NEARLY_FULL;
            // A fraction changes the column to a double, unless it waits for a rewrite to its declared type.
            case "int", "long" ->
                value.isIntegralNumber()
                        || (value.isNumber() && rules.declaredType(field).isEmpty());
            case "double" ->
                value.isNumber() && BigDecimal.valueOf(value.asDouble()).compareTo(value.decimalValue()) == 0;
            case "decimal", "timestamptz" -> value.isNumber();
            case "string" -> value.isTextual() && !rules.declaredType(field).equals("json");
            case "boolean" -> value.isBoolean();
            case "list" -> value.isArray();
            default -> value.isObject();
        };
    }

    private void checkColumn(Cell cell) {
        JsonNode expected = cell.expected();
        JsonNode actual = cell.actual();
        String differs = cell.path() + " differs";
        switch (cell.column().kind()) {
            case "struct" -> {
                require(expected.isObject(), differs);
                checkStruct(cell);
            }
            case "list" -> {
                require(expected.isArray() && expected.size() == actual.size(), differs);
                IntStream.range(0, expected.size())
                        .forEach(i -> checkElement(cell, "[" + i + "]", expected.path(i), actual.path(i)));
            }
            case "map" -> {
                require(expected.isObject() && expected.size() == actual.size(), differs);
                expected.forEachEntry((key, value) -> checkElement(cell, "[\"" + key + "\"]", value, actual.path(key)));
            }
            case "timestamptz" -> require(expected.isNumber() && 1000 * expected.asLong() == actual.asLong(), differs);
            case "decimal" -> require(Json.same(expected, Json.parse(actual.asText())), differs);
            case "string" ->
                require(Json.same(expected, isJsonText(cell) ? Json.parse(actual.asText()) : actual), differs);
            default -> require(Json.same(expected, actual), differs);
        }
    }

    /** A declaration of a list or map does not apply to its elements. */
    private static boolean isElement(Cell cell) {
        return cell.path().endsWith("]");
    }

    private boolean isJsonText(Cell cell) {
        String declared = rules.declaredType(cell.field().path());
        return !isElement(cell)
                && (declared.equals("json")
                        || (declared.equals("string") && !cell.expected().isTextual()));
    }

    private void checkElement(Cell parent, String step, JsonNode expected, JsonNode actual) {
        check(new Cell(
                parent.path() + step,
                parent.field().element(),
                expected,
                parent.column().element(),
                actual));
    }

    private void checkStruct(Cell struct) {
        for (Field child : struct.field().children()) {
            String name = child.name();
            boolean hasMoved = !Json.isAbsent(struct.actual().path(name + Column.OLD))
                    && Json.isAbsent(struct.actual().path(name));
            String column = hasMoved && !isInTopic ? name + Column.OLD : name;
            check(new Cell(
                    struct.path().isEmpty() ? name : struct.path() + "." + name,
                    child,
                    struct.expected().path(name),
                    struct.column().child(column),
                    struct.actual().path(column)));
        }
    }

    private void require(boolean condition, String difference) {
        if (!condition) {
            String text = row.toString();
            throw new AssertionError("In the row of " + record + ", " + difference + ". The row is "
                    + text.substring(0, Math.min(text.length(), 1_200)));
        }
    }
}
