// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.copy.CopyReport;
import io.freshet.schemas.copy.RegistryApi;
import io.freshet.schemas.copy.RegistryCopy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet schemas import}. */
@Command(
        name = "import",
        description = "Copies another schema registry with the same IDs and versions, and verifies the copy."
                + " It overwrites nothing, and is safe to retry. Exits with 0 only if Freshet has every version.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class ImportCommand implements Callable<Integer> {
    private static final int SUBJECTS_PER_LINE = 500;

    @Option(
            names = "--from",
            paramLabel = "URL",
            required = true,
            description =
                    "The Confluent-compatible schema registry to copy. It is read from this machine, and is not changed.")
    String from;

    @Option(names = "--from-config", paramLabel = "FILE", description = RegistryFile.HELP)
    @Nullable
    Path file;

    @Mixin
    RegistryConnection cluster;

    @Mixin
    CommandOutput print;

    private int started;

    @Override
    public Integer call() {
        RegistryAddress address = RegistryAddress.parse(RegistryFile.address(from, file));
        RegistryApi target = cluster.open();
        // Fails before the source is read if the cluster is unreachable.
        target.require(RegistryApi.Call.get(Map.of(), "schemas", "types"));
        CopyReport report = RegistryCopy.importing(RegistryApi.source(address, Clock.system()), target)
                .run(subject -> {
                    if (++started % SUBJECTS_PER_LINE == 0) {
                        print.progress("Copying subject " + started + "...");
                    }
                });
        print.text(
                "Verified %s of %s versions in %s subjects of %s; %s were copied now.",
                report.verified(), report.versions(), report.subjects(), address, report.copied());
        if (report.highestId() > 0) {
            print.text("IDs are reserved up to the source's highest, %s.", report.highestId());
        }
        report.problems().forEach(problem -> print.text("Problem: " + problem));
        report.notes().forEach(note -> print.text("Note: " + note));
        print.json(report);
        return report.problems().isEmpty() ? 0 : 1;
    }
}
