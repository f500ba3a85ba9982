// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.source.Sources;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** The {@link SourceWriter} of each link, opened by the link's first write. Thread-safe; never blocks. */
final class SourceWriters implements AutoCloseable {
    private static final int MAX_QUEUED_OPENINGS = 1_000;

    private final Sources sources;
    private final Clock clock;

    /** Has a thread only while it is used. */
    private final ExecutorService opener = Threads.pool("freshet-link-forward-open", 1, MAX_QUEUED_OPENINGS);

    private final Map<List<String>, CompletableFuture<SourceWriter>> writers = new HashMap<>();

    SourceWriters(Sources sources, Clock clock) {
        this.sources = sources;
        this.clock = clock;
    }

    /** A change of any of these needs new connections. */
    private static List<String> key(Link link) {
        return List.of(link.name(), link.bootstrap(), link.sourceClusterId(), link.sealedSettings());
    }

    synchronized CompletableFuture<SourceWriter> of(Link link) {
        if (opener.isShutdown()) {
            return CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.UNAVAILABLE, "This broker is shutting down; retry"));
        }
        return writers.computeIfAbsent(
                key(link),
                key -> CompletableFuture.supplyAsync(
                        () -> new SourceWriter(SourceChannel.open(sources, link, "forward", clock)), opener));
    }

    /** Closes the writers of links that were changed or deleted, and lets those that failed to open be tried again. */
    synchronized void retain(Links links) {
        List<List<String>> current =
                links.all().stream().map(SourceWriters::key).toList();
        writers.entrySet().removeIf(entry -> {
            boolean isObsolete =
                    !current.contains(entry.getKey()) || entry.getValue().isCompletedExceptionally();
            if (isObsolete) {
                entry.getValue().thenAcceptAsync(SourceWriter::close, opener);
            }
            return isObsolete;
        });
    }

    @Override
    public void close() {
        List<CompletableFuture<SourceWriter>> all;
        synchronized (this) {
            opener.shutdown();
            all = List.copyOf(writers.values());
            writers.clear();
        }
        all.forEach(writer -> writer.thenAccept(SourceWriter::close));
    }
}
