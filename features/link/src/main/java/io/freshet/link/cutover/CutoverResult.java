// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.List;
import java.util.stream.Stream;

/**
 * The outcome of a command.
 *
 * @param succeeded whether all gates passed (check), or all topics are in the requested phase; otherwise no phase has changed,
 *     unless a return failed only in the gate {@code groups}
 * @param message the outcome and what to do next, in whole sentences
 * @param topics the topics that the command applied to
 * @param gates empty if none were evaluated
 * @param warnings for example, which records may be missing
 * @param pausedMs for how long the command held writes
 */
public record CutoverResult(
        boolean succeeded,
        String message,
        List<String> topics,
        List<GateResult> gates,
        List<String> warnings,
        long pausedMs) {
    CutoverResult warnIfSucceeded(List<String> more) {
        List<String> all = Stream.concat(warnings.stream(), more.stream()).toList();
        return succeeded ? new CutoverResult(true, message, topics, gates, all, pausedMs) : this;
    }
}
