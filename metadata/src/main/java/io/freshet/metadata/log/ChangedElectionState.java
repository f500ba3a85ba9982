// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.server.common.KRaftVersion;
import org.jspecify.annotations.Nullable;

/**
 * Writes the election state only if it has changed. Kafka's client (4.4.0) writes it again after each rejected pre-vote, and starts its
 * fetch timer first. If the write takes longer than the timeout, the follower would propose elections forever and never fetch. Raft's thread.
 */
final class ChangedElectionState implements QuorumStateStore {
    /** The file and its directory. */
    private static final int SYNCS_PER_WRITE = 2;

    private final QuorumStateStore stored;
    private final SyncWatch watch;
    private @Nullable Written last;

    private record Written(ElectionState state, KRaftVersion version) {}

    ChangedElectionState(QuorumStateStore stored, SyncWatch watch) {
        this.stored = stored;
        this.watch = watch;
    }

    @Override
    public Optional<ElectionState> readElectionState() {
        return stored.readElectionState();
    }

    @Override
    public void writeElectionState(ElectionState latest, KRaftVersion version) {
        Written next = new Written(latest, version);
        if (next.equals(last)) {
            return;
        }
        last = null;
        watch.begin();
        try {
            stored.writeElectionState(latest, version);
        } finally {
            watch.onSync(watch.end() / SYNCS_PER_WRITE);
        }
        last = next;
    }

    @Override
    public Path path() {
        return stored.path();
    }

    @Override
    public void clear() {
        last = null;
        stored.clear();
    }
}
