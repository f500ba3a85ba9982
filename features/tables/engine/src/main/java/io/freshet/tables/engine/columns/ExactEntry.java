// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a stored row's {@link ExactValues}.
 *
 * @param steps of its path: the names of fields and the keys of maps as strings, and the indexes of lists as integers
 */
public record ExactEntry(List<Object> steps, boolean isOfKey, String text) {
    private static final Pattern STEP =
            Pattern.compile("\\G(?:\\.?+([^.\\[]++)|\\[(\\d{1,9})]|\\[(\"(?:[^\"\\\\]++|\\\\.)*+\")])", Pattern.DOTALL);

    /** @param json parses JSON text */
    public static ExactEntry of(String path, String text, Function<String, @Nullable Object> json) {
        List<Object> steps = new ArrayList<>();
        Matcher step = STEP.matcher(path);
        while (step.find()) {
            steps.add(
                    step.group(1) != null
                            ? step.group(1)
                            : step.group(2) != null
                                    ? Integer.valueOf(step.group(2))
                                    : String.valueOf(json.apply(step.group(3))));
        }
        boolean isOfKey = RowFiller.isWithin(path, ColumnNames.KEY);
        return new ExactEntry(isOfKey ? steps.subList(1, steps.size()) : steps, isOfKey, text);
    }
}
