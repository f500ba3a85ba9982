// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.columns;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import org.apache.iceberg.types.Type;

/** Creates the errors of records that do not fit into a table. The kind INVALID distinguishes them from all others. */
public final class RecordErrors {
    private static final int MAX_REASON_LENGTH = 2000;
    private static final int MAX_PART_LENGTH = 200;
    private static final String GAP = " ... ";

    private RecordErrors() {}

    /** @param reason is a sentence without its full stop */
    public static FreshetException because(String reason) {
        return new FreshetException(ErrorKind.INVALID, bounded(reason));
    }

    /** Shortens a reason in the middle, so that the advice at its end remains. */
    public static String bounded(String reason) {
        return shortened(reason, MAX_REASON_LENGTH);
    }

    private static String shortened(String text, int length) {
        if (text.length() <= length) {
            return text;
        }
        int half = (length - GAP.length()) / 2;
        int end = Character.isLowSurrogate(text.charAt(half)) ? half - 1 : half;
        int start = text.length() - half;
        return text.substring(0, end)
                + GAP
                + text.substring(Character.isLowSurrogate(text.charAt(start)) ? start + 1 : start);
    }

    static FreshetException field(String path, String reason) {
        return because((path.isEmpty() ? "The top-level value" : "The field " + shortened(path, MAX_PART_LENGTH)) + " "
                + reason);
    }

    /** @param found the type of the field */
    static FreshetException mismatch(String path, Object found, Type column) {
        return mismatch(path, found, column, redeclare("json or another type that holds both"));
    }

    static FreshetException mismatch(String path, Object found, Type column, String advice) {
        return field(
                path,
                "has type " + shortened(found.toString(), MAX_PART_LENGTH) + ", but its column has type "
                        + shortened(column.toString(), MAX_PART_LENGTH) + "; " + advice);
    }

    /** The advice for a column whose type does not hold a value. */
    static String redeclare(String type) {
        return "declare the field as " + type + " in " + DeclaredTypes.SETTING + " and rewrite the table";
    }

    /** The name of {@code field} within {@code parent}. */
    static String path(String parent, String field) {
        return parent.isEmpty() ? field : parent + "." + field;
    }
}
