// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.output.CommandOutput;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.source.SourceSettings;
import io.freshet.link.state.Link;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.cli.RegistryFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that create, change and delete a link. */
@SuppressWarnings("NullAway.Init")
abstract class ChangeCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "LINK", description = "The name of the link.")
    String link;

    @Mixin
    LinkOptions cluster;

    @Mixin
    CommandOutput print;

    abstract Object request();

    @Override
    public Integer call() {
        LinkRequests.Changed result = cluster.run(spec.name(), request(), LinkRequests.Changed.class);
        print.text(result.message());
        print.json(result);
        return 0;
    }

    abstract static class Connect extends ChangeCommand {
        @Option(
                names = "--source-config",
                paramLabel = "FILE",
                description =
                        "A Kafka client properties file with the TLS and SASL settings for the source. The file and its stores are read on this machine, and the cluster stores their contents encrypted.")
        @Nullable
        Path file;

        @Option(
                names = "--max-bytes-per-second",
                paramLabel = "BYTES",
                converter = Amounts.Bytes.class,
                description =
                        "The maximum throughput of copying for the whole cluster, for example 50MiB. 0 means no limit, which is the default of a new link.")
        @Nullable
        Long maxBytesPerSecond;

        @Option(
                names = "--source-registry",
                paramLabel = "URL",
                description =
                        "Copy the schemas of this Confluent-compatible registry, with the same IDs, until the topics are finished."
                                + " The brokers connect to it. 'none' stops the copying.")
        @Nullable
        String registry;

        @Option(names = "--source-registry-config", paramLabel = "FILE", description = RegistryFile.HELP)
        @Nullable
        Path registryFile;

        @Option(
                names = "--allow-open-access",
                description =
                        "Use the source's credentials although anyone may write to this cluster, for example because it has no authorizer."
                                + " Its clients can then read, write and delete the source's records as the link's user.")
        boolean allowsOpenAccess;

        LinkRequests.Connect request(@Nullable String source) {
            return new LinkRequests.Connect(
                    link,
                    source,
                    file == null ? null : read(file),
                    maxBytesPerSecond,
                    readRegistry(),
                    allowsOpenAccess);
        }

        private LinkRequests.@Nullable Registry readRegistry() {
            if (registry == null || registry.equals("none")) {
                if (registryFile != null) {
                    throw new ParameterException(
                            spec.commandLine(), "--source-registry-config requires --source-registry URL");
                }
                return registry == null ? null : new LinkRequests.Registry("");
            }
            String address = RegistryFile.address(registry, registryFile);
            if (!RegistryAddress.parse(address).properties().isEmpty()) {
                warnUnlessEncrypted();
            }
            return new LinkRequests.Registry(address);
        }

        private SourceSettings read(Path path) {
            SourceFile source = new SourceFile(path);
            if (!source.unusedKeys().isEmpty()) {
                print.progress("The link does not use these settings of " + path + ": "
                        + String.join(", ", source.unusedKeys()));
            }
            if (!source.settings().values().isEmpty()) {
                warnUnlessEncrypted();
            }
            return source.settings();
        }

        private void warnUnlessEncrypted() {
            boolean isEncrypted = String.valueOf(cluster.settings().get(SourceSettings.PROTOCOL))
                    .toUpperCase(Locale.ROOT)
                    .contains("SSL");
            if (!isEncrypted && !cluster.bootstrap.matches("(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+")) {
                print.progress("Warning: the connection to " + cluster.bootstrap
                        + ", which carries the source's credentials, does not use TLS.");
            }
        }
    }

    @Command(
            name = "create",
            description = "Verifies the connection to a source cluster and creates a link to it.",
            mixinStandardHelpOptions = true)
    @SuppressWarnings("NullAway.Init")
    static final class Create extends Connect {
        @Option(
                names = "--source",
                paramLabel = "HOST:PORT",
                required = true,
                description = "The bootstrap servers of the source cluster.")
        String source;

        @Override
        Object request() {
            return request(source);
        }
    }

    @Command(
            name = "update",
            description = "Changes the credentials, address, schema registry or throughput limit of a link.",
            mixinStandardHelpOptions = true)
    static final class Update extends Connect {
        @Option(
                names = "--source",
                paramLabel = "HOST:PORT",
                description =
                        "Other bootstrap servers of the same source cluster. If the link has credentials, this requires --source-config.")
        @Nullable
        String source;

        @Override
        Object request() {
            return request(source);
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds to what a link copies. Matching topics and groups that are created later are also copied.",
            mixinStandardHelpOptions = true)
    static final class Add extends ChangeCommand {
        @Option(
                names = "--topics",
                paramLabel = "REGEX",
                description = "Copy the topics whose whole names match. Can be repeated.")
        List<String> topics = new ArrayList<>();

        @Option(
                names = "--groups",
                paramLabel = "REGEX",
                description = "Copy the offsets of the consumer groups whose whole names match. Can be repeated.")
        List<String> groups = new ArrayList<>();

        @Option(names = "--acls", description = "Copy ACLs.")
        boolean acls;

        @Option(names = "--quotas", description = "Copy client quotas.")
        boolean quotas;

        @Override
        Object request() {
            return new LinkRequests.Add(link, new Link.Selection(topics, groups, acls, quotas));
        }
    }

    abstract static class Shrink extends ChangeCommand {
        @Option(
                names = "--delete-topics",
                description =
                        "Delete this cluster's copies of the topics that the link no longer selects. Required if there are any.")
        boolean deletesTopics;

        @Mixin
        AcceptedGates accepted = new AcceptedGates();
    }

    @Command(
            name = "remove",
            description = "Takes patterns, ACLs or quotas out of what a link copies. The source is not changed.",
            mixinStandardHelpOptions = true)
    static final class Remove extends Shrink {
        @Option(
                names = "--topics",
                paramLabel = "REGEX",
                description = "A pattern of topics, as status shows it. Can be repeated.")
        List<String> topics = new ArrayList<>();

        @Option(
                names = "--groups",
                paramLabel = "REGEX",
                description = "A pattern of groups, as status shows it. Can be repeated.")
        List<String> groups = new ArrayList<>();

        @Option(names = "--acls", description = "Stop copying ACLs.")
        boolean acls;

        @Option(names = "--quotas", description = "Stop copying client quotas.")
        boolean quotas;

        @Override
        Object request() {
            return new LinkRequests.Remove(
                    link, new Link.Selection(topics, groups, acls, quotas), deletesTopics, accepted.gates());
        }
    }

    @Command(
            name = "exclude",
            description =
                    "Stops copying some topics, or keeps them from being copied, although a pattern selects them. To revert this, add the same pattern.",
            mixinStandardHelpOptions = true)
    static final class Exclude extends Shrink {
        @Option(
                names = "--topics",
                paramLabel = "REGEX",
                required = true,
                description = "The topics whose whole names match. Can be repeated.")
        List<String> topics = new ArrayList<>();

        @Override
        Object request() {
            return new LinkRequests.Remove(
                    link,
                    new Link.Selection(List.of(), List.of(), false, false, topics),
                    deletesTopics,
                    accepted.gates());
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a link whose topics are finished. Finished topics are kept, and the source is not changed.",
            mixinStandardHelpOptions = true)
    static final class Delete extends ChangeCommand {
        @Option(
                names = "--delete-topics",
                description = "Also delete the topics that are still being copied from this cluster.")
        boolean deletesTopics;

        @Mixin
        AcceptedGates accepted = new AcceptedGates();

        @Override
        Object request() {
            return new LinkRequests.Delete(link, deletesTopics, accepted.gates());
        }
    }
}
