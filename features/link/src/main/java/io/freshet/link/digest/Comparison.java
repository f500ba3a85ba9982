// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

/**
 * The result of comparing one partition in both clusters.
 *
 * @param records how many were found equal
 * @param firstDifferingOffset -1 if no difference was found
 * @param problem the difference, or why the partition could not be compared; empty if there is none
 */
public record Comparison(String topic, int partition, long records, long firstDifferingOffset, String problem) {
    public boolean matches() {
        return problem.isEmpty();
    }
}
