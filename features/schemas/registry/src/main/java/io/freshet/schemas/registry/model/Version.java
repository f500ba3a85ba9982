// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.model;

/**
 * A version of a subject.
 *
 * @param isDeleted soft-deleted; a version that is not is called live
 */
public record Version(Subject subject, int number, SchemaId id, boolean isDeleted, long createdMs) {
    /** Stands for the latest version where a number is expected. */
    public static final int LATEST = -1;

    public static int parseNumber(String text) {
        try {
            int number = text.equals("latest") ? LATEST : Integer.parseInt(text);
            if (number > 0 || number == LATEST) {
                return number;
            }
            throw invalid(text);
        } catch (NumberFormatException e) {
            throw invalid(text);
        }
    }

    private static ApiError invalid(String text) {
        return ErrorCode.INVALID_VERSION.because("The specified version '" + text
                + "' is not a valid version id. Use a number from 1 to 2147483647, or \"latest\"");
    }

    public Version withDeleted(boolean deleted) {
        return new Version(subject, number, id, deleted, createdMs);
    }

    @Override
    public String toString() {
        return "version " + number + " of subject '" + subject + "'";
    }
}
