// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import io.freshet.common.registry.RegistryService;
import io.freshet.common.table.CatalogStore;
import io.freshet.common.table.ExternalCatalog;
import io.freshet.common.table.IndexAction;
import io.freshet.common.table.IndexStatus;
import io.freshet.common.table.TopicTable;
import io.freshet.table.CommitReport;
import io.freshet.table.Stage;
import io.freshet.table.process.CounterRelay;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a server and the process that writes its tables ask of each other. A round is one call of {@link OfWriter#publish}. */
public final class WriterCalls {
    private WriterCalls() {}

    /** {@link TableWriter}, as the process serves it. */
    public interface OfWriter {
        /** Comes first. Settings may hold secrets, so they are not on the command line. */
        void open(
                Map<String, String> systemProperties,
                String warehouse,
                String storage,
                String scratch,
                int writerSlots,
                int writerCpuPercent,
                @Nullable ExternalCatalog catalog);

        void publish(TopicTable topic, long round);

        void maintain(TopicTable topic);

        IndexStatus index(TopicTable topic, IndexAction action);
    }

    /** {@link TableHost} and {@link CommitListener}, as the server serves them. */
    public interface OfServer extends CatalogStore {
        boolean isWanted(TopicTable topic);

        Map<String, Object> clients();

        /** {@link io.freshet.common.registry.RegistryTransport#get} for a topic. */
        RegistryService.Response readRegistry(String topic, String target, long timeoutMs);

        boolean isStopped(long round);

        void committed(long round, CommitReport commit);

        void added(long round, int files, @Nullable Long oldestTimestampMs);

        void conflicted(long round);

        void entered(long round, Stage stage);

        void heartbeat();

        void count(List<CounterRelay.Increase> increases);
    }
}
