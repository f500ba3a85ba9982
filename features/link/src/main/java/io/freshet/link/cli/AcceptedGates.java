// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.link.cutover.Gate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The option {@code --accept} of the commands that have gates. */
final class AcceptedGates {
    @Option(
            names = "--accept",
            paramLabel = "GATE",
            split = ",",
            description = "Continue although these gates fail, and accept the consequences that they report.")
    List<String> names = new ArrayList<>();

    Set<Gate> gates() {
        return names.stream().map(Gate::parse).collect(Collectors.toSet());
    }
}
