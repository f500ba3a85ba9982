// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The writers of one round, as a committer in the writer process reaches them through its broker. Used by the committer's thread. */
final class PipedWriters implements Writers {
    private static final Logger LOG = LoggerFactory.getLogger(PipedWriters.class);

    /** One call polls all writers. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    private final WriterCalls.OfServer server;
    private final long round;
    private final Clock clock;
    private Set<Integer> ended = Set.of();
    private long polledNanos;

    PipedWriters(WriterCalls.OfServer server, long round, Clock clock) {
        this.server = server;
        this.round = round;
        this.clock = clock;
    }

    @Override
    public List<Writer> assign(Map<Integer, Long> backlog) {
        List<WriterCalls.Share> shares = server.assignWriters(round, backlog);
        ended = Set.of();
        polledNanos = clock.nanoTime();
        return IntStream.range(0, shares.size())
                .<Writer>mapToObj(index -> new Piped(index, shares.get(index)))
                .toList();
    }

    @Override
    public void deferSolo() {
        server.deferSolo(round);
    }

    @Override
    public void committed(Work work) {
        server.worked(
                round,
                work.offsets(),
                work.writers(),
                work.writing().toNanos(),
                work.committing().toNanos());
    }

    @Override
    public void dropped(Writer writer, String reason) {
        server.droppedWriter(round, ((Piped) writer).index, reason);
    }

    private final class Piped implements Writer {
        private final int index;
        private final WriterCalls.Share share;
        private boolean isFinishing;

        Piped(int index, WriterCalls.Share share) {
            this.index = index;
            this.share = share;
        }

        @Override
        public Set<Integer> partitions() {
            return share.partitions();
        }

        @Override
        public String idSuffix() {
            return share.idSuffix();
        }

        @Override
        public void start(WriteTask task) {
            server.startWriter(round, index, task);
        }

        @Override
        public Optional<WriteResult> poll() {
            if (clock.nanoTime() - polledNanos >= POLL_NANOS) {
                ended = server.endedWriters(round);
                polledNanos = clock.nanoTime();
            }
            return ended.contains(index) ? Optional.ofNullable(server.writerResult(round, index)) : Optional.empty();
        }

        @Override
        public void finish() {
            if (!isFinishing) {
                isFinishing = true;
                server.finishWriter(round, index);
            }
        }

        @Override
        public void cancel() {
            try {
                server.cancelWriter(round, index);
            } catch (RuntimeException e) {
                LOG.debug("Failed to cancel a writer; the broker cancels it at the end of the round", e);
            }
        }
    }
}
