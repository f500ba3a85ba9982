// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.schemas.formats.RegisteredSchema;
import java.util.List;

/**
 * All versions of a subject, including soft-deleted ones.
 *
 * @param latest the number of the newest version that is not deleted
 * @param latestId its schema ID, which reveals a subject that was deleted permanently and registered again
 */
public record SubjectVersions(int latest, int latestId, List<Version> newestFirst) {
    public static final SubjectVersions NONE = new SubjectVersions(0, 0, List.of());

    /** One version. */
    public record Version(int number, RegisteredSchema schema) {}
}
