// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.schemas.api.RegistryService;
import io.freshet.tables.api.CatalogStore;
import io.freshet.tables.api.ExternalCatalog;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.Stage;
import io.freshet.tables.engine.index.IndexProgress;
import io.freshet.tables.engine.process.CounterRelay;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a server and the process that writes its tables ask of each other. A round is one call of {@link OfWriter#publish} or {@link OfWriter#write}. */
public final class WriterCalls {
    private WriterCalls() {}

    /** {@link TableWriter}, as the process serves it. */
    public interface OfWriter {
        /** Comes first. Settings may hold secrets, so they are not on the command line. */
        void open(
                Map<String, String> systemProperties,
                String warehouse,
                String storage,
                List<String> walStores,
                String scratch,
                int writerSlots,
                int writerCpuPercent,
                long erasureDeadlineMs,
                @Nullable ExternalCatalog catalog);

        void publish(TopicTable topic, long round);

        WriteResult write(TopicTable topic, WriteTask task, long round);

        void maintain(TopicTable topic);

        boolean isErasureDue(TopicTable topic);

        IndexStatus index(TopicTable topic, IndexAction action);
    }

    /** One {@link Writers.Writer}. Calls refer to it by its index in the latest assignment of the round. */
    public record Share(Set<Integer> partitions, String idSuffix) {}

    /** {@link TableHost}, {@link CommitListener} and {@link Writers}, as the server serves them. */
    public interface OfServer extends CatalogStore {
        boolean isWanted(TopicTable topic);

        Map<String, Object> clients();

        /** {@link io.freshet.schemas.api.RegistryTransport#get} for a topic. */
        RegistryService.Response readRegistry(String topic, String target, long timeoutMs);

        boolean isStopped(long round);

        void committed(long round, CommitReport commit);

        void added(long round, int files, @Nullable Long oldestTimestampMs);

        void conflicted(long round);

        void deadLetters(long round, long count);

        void erasureBlocked(long round, boolean isBlocked);

        void indexing(long round, IndexProgress progress);

        void entered(long round, Stage stage);

        List<Share> assignWriters(long round, Map<Integer, Long> backlog);

        void startWriter(long round, int index, WriteTask task);

        /** Polls all writers, and returns the indexes of those that have a result or have failed. */
        Set<Integer> endedWriters(long round);

        @Nullable
        WriteResult writerResult(long round, int index);

        void finishWriter(long round, int index);

        void cancelWriter(long round, int index);

        void droppedWriter(long round, int index, String reason);

        void deferSolo(long round);

        void worked(long round, long offsets, int writers, long writingNanos, long committingNanos);

        void heartbeat();

        void count(List<CounterRelay.Increase> increases);
    }
}
