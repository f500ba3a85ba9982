// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.recovery.TopicMap;
import io.freshet.server.inspect.StorageResponses;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code freshet storage map}: saves the map that {@code fsck --rebuild} needs to name topics. */
@Command(
        name = "map",
        description = {
            "Prints the stream of every partition of a running cluster, for use with fsck --rebuild --map.",
            "Fails without output if the user cannot describe all topics."
        },
        mixinStandardHelpOptions = true)
final class MapCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    NodeOption nodeOption;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Write the map to this file. An existing file is replaced only by a complete map.")
    @Nullable
    Path file;

    @SuppressWarnings("NullAway.Init")
    MapCommand() {}

    @Override
    public Integer call() {
        List<TopicMap.Entry> entries = entries(nodeOption.client());
        PrintWriter out = spec.commandLine().getOut();
        if (file == null) {
            out.println(TopicMap.format(entries));
        } else {
            save(file, TopicMap.format(entries));
            out.println("Wrote the map of " + entries.size() + " partitions to " + file);
        }
        out.flush();
        return 0;
    }

    private static List<TopicMap.Entry> entries(NodeClient node) {
        Set<Long> unmapped = streamIds(node);
        List<TopicMap.Entry> entries = new ArrayList<>();
        for (String name : node.topicNames()) {
            try {
                StorageResponses.Topic topic = node.topic(name);
                Uuid topicId = Uuid.fromString(topic.topicId());
                for (StorageResponses.Partition state : topic.partitions()) {
                    long endOffset = Math.max(0, state.committedEndOffset());
                    entries.add(new TopicMap.Entry(state.streamId(), name, state.partition(), topicId, endOffset));
                    unmapped.remove(state.streamId());
                }
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.MISSING) { // otherwise the topic was deleted after it was listed
                    throw e;
                }
            }
        }
        if (!unmapped.isEmpty()) {
            unmapped.retainAll(streamIds(node));
        }
        if (!unmapped.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "The map would lack " + unmapped.size() + " partitions. Use a --command-config whose user has"
                            + " Describe permission on all topics, or retry if topics were being deleted");
        }
        return entries;
    }

    private static Set<Long> streamIds(NodeClient node) {
        Set<Long> ids = new HashSet<>();
        node.forEachStream(stream -> ids.add(stream.streamId()));
        return ids;
    }

    private static void save(Path file, String map) {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Cannot write the map to " + file + ": specify a regular file with --file");
        }
        Path written = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Files.writeString(written, map + "\n");
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot write the map to " + file + " (" + e + "); check that the directory exists and is writable",
                    e);
        }
    }
}
