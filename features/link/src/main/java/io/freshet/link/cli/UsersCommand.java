// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.admin.Patterns;
import io.freshet.link.follow.SourceUsers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet link users}. */
@Command(
        name = "users",
        description =
                "Imports the SCRAM users of a KRaft cluster, so that they keep their passwords. Users that exist are not changed.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init")
final class UsersCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description =
                    "The newest .checkpoint file of the source's __cluster_metadata-0 directory, followed by its .log files in order.")
    List<Path> files;

    @Option(
            names = "--users",
            paramLabel = "REGEX",
            description = "Import only the users whose whole names match. Can be repeated.")
    List<String> patterns = new ArrayList<>();

    @Mixin
    LinkOptions cluster;

    @Mixin
    CommandOutput print;

    @Override
    public Integer call() {
        SourceUsers users = SourceUsers.read(files, Patterns.anyOf(patterns));
        if (users.credentials().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The files contain no matching SCRAM users. Users that were created after the snapshot are in the .log files; add those.");
        }
        SourceUsers.Imported result = cluster.run("users", users, SourceUsers.Imported.class);
        print.text("Imported: " + (result.imported().isEmpty() ? "none" : String.join(", ", result.imported())));
        if (!result.existing().isEmpty()) {
            print.text("Not changed, because they already exist: " + String.join(", ", result.existing()));
        }
        print.json(result);
        return 0;
    }
}
