// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.link.cli.CanaryClient.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of a rehearsal. All counts are of records.
 *
 * @param lost acknowledged, but not in Freshet at the acknowledged offset
 * @param differing in only one of the clusters, or at different offsets
 * @param longestPauseMs of a producer during a switch or a return
 */
record Scorecard(
        boolean passed,
        long acknowledged,
        long lost,
        long duplicated,
        long reordered,
        long differing,
        long skippedByGroup,
        long readAgainByGroup,
        long longestPauseMs) {

    /** @param here the records in Freshet, by ascending offset in each partition */
    static Scorecard of(
            List<Entry> acknowledged, List<Entry> here, List<Entry> atSource, List<Entry> read, long longestPauseMs) {
        long lost = missing(acknowledged, here);
        long duplicated = here.size()
                - here.stream()
                        .map(entry -> List.of(entry.producer(), entry.value()))
                        .distinct()
                        .count();
        long reordered = reordered(here);
        long differing = missing(here, atSource) + missing(atSource, here);
        long skipped = missing(here, read);
        long readAgain = (long) read.size() - new HashSet<>(read).size();
        boolean passed =
                !acknowledged.isEmpty() && lost + duplicated + reordered + differing + skipped + readAgain == 0;
        return new Scorecard(
                passed,
                acknowledged.size(),
                lost,
                duplicated,
                reordered,
                differing,
                skipped,
                readAgain,
                longestPauseMs);
    }

    private static long missing(List<Entry> wanted, List<Entry> found) {
        Set<Entry> present = new HashSet<>(found);
        return wanted.stream().filter(entry -> !present.contains(entry)).count();
    }

    private static long reordered(List<Entry> log) {
        Map<List<Long>, Long> last = new HashMap<>();
        long count = 0;
        for (Entry entry : log) {
            Long before = last.put(List.of(entry.producer(), (long) entry.partition()), entry.value());
            if (before != null && before > entry.value()) {
                count++;
            }
        }
        return count;
    }

    String text() {
        return String.join(
                "\n",
                "Records acknowledged           " + acknowledged,
                "  lost                         " + lost,
                "  duplicated                   " + duplicated,
                "  out of order                 " + reordered,
                "  different in the clusters    " + differing,
                "  skipped by the group         " + skippedByGroup,
                "  read again by the group      " + readAgainByGroup,
                "Longest pause of a producer    " + longestPauseMs + " ms (at a switch or the return)");
    }
}
