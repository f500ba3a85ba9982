// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.List;

/**
 * The result of one gate.
 *
 * @param gate its {@linkplain Gate#label label}
 * @param findings what is wrong and what to do, in whole sentences; empty if the gate passed
 */
public record GateResult(String gate, Status status, List<String> findings) {
    /** A gate that cannot be evaluated fails. */
    public enum Status {
        PASSED,
        FAILED,
        /** It failed, and the user accepted that. */
        ACCEPTED
    }

    /** Which gates failed and how to continue, in whole sentences; empty if none did. */
    static String failures(List<GateResult> results) {
        List<String> failed = results.stream()
                .filter(result -> result.status == Status.FAILED)
                .map(GateResult::gate)
                .toList();
        if (failed.isEmpty()) {
            return "";
        }
        boolean areAcceptable = failed.stream().map(Gate::parse).allMatch(Gate::isAcceptable);
        return "These gates failed: " + String.join(", ", failed) + "."
                + (areAcceptable
                        ? " Fix the findings and retry, or accept their consequences with --accept "
                                + String.join(",", failed) + "."
                        : "");
    }
}
