// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.RegistryCommit;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;

/** The commands of the schema registry: their numbers and encodings. */
public final class RegistryCommandTypes {
    public static final CommandType<List<RegistryCommit>, Long> APPLY_REGISTRY_COMMITS = CommandType.of(
                    74,
                    "applyRegistryCommits",
                    MirrorWait.NONE,
                    Codec.<List<RegistryCommit>>of(
                            (out, commits) -> out.writeList(commits, (to, commit) -> commit.write(to)),
                            in -> in.readList(RegistryCommit::read)),
                    Codec.of(WireWriter::writeLong, WireReader::readLong))
            .repeatable();

    public static final List<CommandType<?, ?>> ALL = List.of(APPLY_REGISTRY_COMMITS);

    private RegistryCommandTypes() {}
}
