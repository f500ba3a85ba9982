// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

/**
 * A column whose type differs from the type that it would have in a new table.
 *
 * @param column its full name, with dots
 * @param rightType {@link #NO_TYPE} if a new table would store its values in other columns
 */
public record WrongColumn(String column, String presentType, String rightType) {
    public static final String NO_TYPE = "none";
}
