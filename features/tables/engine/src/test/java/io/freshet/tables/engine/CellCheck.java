// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.iceberg.data.Record;
import org.jspecify.annotations.Nullable;

/** What a property test expects to read for a value that it has generated. */
interface CellCheck {
    CellCheck NULL = (cell, exact) -> assertThat(cell).isNull();

    /** @param exact the texts of the row's {@code _exact} column; a check removes those that it accounts for */
    void verify(@Nullable Object cell, List<String> exact);

    static CellCheck equalTo(Object expected) {
        return (cell, exact) -> assertThat(cell).isEqualTo(expected);
    }

    /** The cell has the value, or one of the exact texts does. */
    static CellCheck equalOrExact(Object expected, Function<String, Object> parser) {
        return (cell, exact) -> {
            if (cell != null && Objects.equals(parser.apply(cell.toString()), expected)) {
                return;
            }
            String text = exact.stream()
                    .filter(one -> parsesTo(one, parser, expected))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(expected + " is neither " + cell + " nor in " + exact));
            exact.remove(text);
        };
    }

    private static boolean parsesTo(String text, Function<String, Object> parser, Object expected) {
        try {
            return parser.apply(text).equals(expected);
        } catch (RuntimeException ofAnotherType) {
            return false;
        }
    }

    /** A double stands for its shortest text. Before Java 19, {@code Double.toString} does not always return that. */
    static CellCheck number(BigDecimal expected) {
        CellCheck check =
                equalOrExact(expected.stripTrailingZeros(), text -> new BigDecimal(text).stripTrailingZeros());
        return (cell, exact) ->
                check.verify(cell instanceof Double number ? NumberOutput.toString(number, true) : cell, exact);
    }

    /** The other fields are null, except for those of the table itself. */
    static CellCheck struct(Map<String, CellCheck> fields) {
        return (cell, exact) -> assertThat(cell).isInstanceOfSatisfying(Record.class, struct -> {
            fields.forEach((name, check) -> check.verify(struct.getField(name), exact));
            struct.struct().fields().stream()
                    .filter(field ->
                            !fields.containsKey(field.name()) && !field.name().startsWith("_"))
                    .forEach(field -> assertThat(struct.getField(field.name())).isNull());
        });
    }

    static CellCheck list(List<CellCheck> elements) {
        return (cell, exact) -> assertThat(cell).isInstanceOfSatisfying(List.class, list -> {
            assertThat((List<?>) list).hasSameSizeAs(elements);
            for (int i = 0; i < elements.size(); i++) {
                elements.get(i).verify(list.get(i), exact);
            }
        });
    }

    static CellCheck map(Map<String, CellCheck> values) {
        return (cell, exact) -> assertThat(cell).isInstanceOfSatisfying(Map.class, map -> {
            assertThat((Object) map.keySet()).isEqualTo(values.keySet());
            values.forEach((key, check) -> check.verify(map.get(key), exact));
        });
    }
}
