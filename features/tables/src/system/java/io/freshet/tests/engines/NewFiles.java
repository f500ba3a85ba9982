// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Notices a Parquet file at the moment when it appears in a directory tree. */
final class NewFiles {
    private NewFiles() {}

    /** Returns the file's name; empty after the timeout. */
    static Optional<String> await(Path root, Duration timeout, Predicate<String> isWanted)
            throws IOException, InterruptedException {
        try (WatchService watch = FileSystems.getDefault().newWatchService()) {
            visit(root.toFile(), watch, new ArrayList<>());
            long endNanos = System.nanoTime() + timeout.toNanos();
            while (System.nanoTime() < endNanos) {
                WatchKey key = watch.poll(1, TimeUnit.SECONDS);
                if (key == null) {
                    continue;
                }
                List<String> names = new ArrayList<>();
                for (WatchEvent<?> event : key.pollEvents()) {
                    visit(new File(key.watchable().toString(), String.valueOf(event.context())), watch, names);
                }
                key.reset();
                Optional<String> wanted = names.stream().filter(isWanted).findFirst();
                if (wanted.isPresent()) {
                    return wanted;
                }
            }
            return Optional.empty();
        }
    }

    /** Watches the directories, and collects the names of the files. */
    private static void visit(File file, WatchService watch, List<String> names) throws IOException {
        if (file.getName().endsWith(".parquet")) {
            names.add(file.getName());
        } else if (file.isDirectory()) {
            try {
                file.toPath().register(watch, ENTRY_CREATE);
            } catch (NoSuchFileException removedMeanwhile) {
                return;
            }
            for (File child : Objects.requireNonNullElse(file.listFiles(), new File[0])) {
                visit(child, watch, names);
            }
        }
    }
}
