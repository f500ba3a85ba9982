// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.util.List;

/**
 * Which query engines can read a table, now and after its next commit.
 *
 * @param writes the kind of deletes that the next commit writes; empty for an append table
 * @param contains the kinds of deletes in the current snapshot
 * @param tested engines that the project tests with such tables
 * @param documented engines that read such tables according to published documentation, but are not tested
 * @param unknown engines whose support is not known or depends on their version
 * @param unable engines that do not read such tables
 * @param convertCommand the command that replaces equality deletes, without the options that locate the cluster; empty if there are none
 */
public record TableReaders(
        int formatVersion,
        String writes,
        List<String> contains,
        List<String> tested,
        List<String> documented,
        List<String> unknown,
        List<String> unable,
        String convertCommand) {
    public TableReaders {
        contains = List.copyOf(contains);
        tested = List.copyOf(tested);
        documented = List.copyOf(documented);
        unknown = List.copyOf(unknown);
        unable = List.copyOf(unable);
    }
}
