// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.copy;

import java.util.List;

/**
 * The outcome of copying a registry. This is the JSON of {@code freshet schemas import}.
 *
 * @param versions how many the source lists, including the soft-deleted ones
 * @param copied how many of them were added
 * @param verified how many of them Freshet has, including those that were added
 * @param highestId of the source, in any context
 * @param problems why schemas are missing or differ, in whole sentences
 * @param notes differences that leave all records readable
 */
public record CopyReport(
        int subjects,
        int versions,
        int copied,
        int verified,
        int highestId,
        List<String> problems,
        List<String> notes) {}
