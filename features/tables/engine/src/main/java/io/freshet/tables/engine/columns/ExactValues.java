// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the texts of a row's values that their columns do not hold exactly. A path is built from the inside out, and only for such
 * a value, so other values cost nothing.
 */
public final class ExactValues {
    /** The name of the column that holds them. */
    public static final String COLUMN = "_exact";

    /** A long map key is repeated in the path of each value below it, which could multiply the size of a record. */
    private static final int MAX_AVERAGE_PATH_LENGTH = 256;

    private static final int FREE_PATH_CHARACTERS = 65_536;

    private final List<String> paths = new ArrayList<>();
    private final List<String> texts = new ArrayList<>();
    private long pathCharacters;
    private @Nullable FieldFindings findings;

    /** From now on, values that do not fit are kept and reported to {@code findings}, or rejected if it is null. */
    void keepMismatches(@Nullable FieldFindings findings) {
        this.findings = findings;
    }

    /** Null unless values that do not fit are kept. */
    @Nullable
    FieldFindings findings() {
        return findings;
    }

    /** Adds the value that is being filled as JSON text, in place of all that was added since the size was {@code from}. */
    void replace(int from, Object value) {
        paths.subList(from, size()).clear();
        texts.subList(from, texts.size()).clear();
        add(json(value));
    }

    static String json(Object value) {
        return value instanceof InexactValue inexact ? inexact.exact() : Text.escaped(JsonText.of(value));
    }

    public int size() {
        return texts.size();
    }

    /** Adds the text of the value that is being filled. */
    void add(String text) {
        paths.add("");
        texts.add(text);
    }

    /** Puts the values that were added since the size was {@code from} below {@code step}. */
    void nest(int from, String step) {
        pathCharacters += (long) step.length() * (size() - from);
        if (pathCharacters > FREE_PATH_CHARACTERS + (long) MAX_AVERAGE_PATH_LENGTH * size()) {
            throw RecordErrors.because("The paths of the values for the column " + COLUMN + " have more than "
                    + MAX_AVERAGE_PATH_LENGTH + " characters on average; keep the object as JSON text with "
                    + DeclaredTypes.SETTING);
        }
        for (int i = from; i < size(); i++) {
            paths.set(i, step + paths.get(i));
        }
    }

    /** The step to a field. Names that could be mistaken for a path, or for the record's key, are quoted. */
    static String field(String name) {
        boolean isPlain = !name.isEmpty()
                && !name.equals(ColumnNames.KEY)
                && Text.isWhole(name)
                && name.chars().noneMatch(c -> c == '.' || c == '[' || c == ']' || c == '"');
        return isPlain ? "." + name : entry(name);
    }

    static String entry(Object key) {
        return "[" + json(JsonText.ofScalar(key)) + "]";
    }

    static String withoutLeadingDot(String path) {
        return path.startsWith(".") ? path.substring(1) : path;
    }

    /** By path. Of two texts for one value, the later one counts: it is closer to the source. */
    public Map<String, String> toMap() {
        Map<String, String> all = new LinkedHashMap<>();
        for (int i = 0; i < size(); i++) {
            String path = withoutLeadingDot(paths.get(i));
            all.put(Text.requireWhole(path, path), Text.requireWhole(texts.get(i), path));
        }
        return all;
    }
}
