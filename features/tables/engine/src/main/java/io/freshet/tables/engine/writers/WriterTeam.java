// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.writers.AssignedWriter.Reservation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writers of one table that this broker commits. The first writer runs in the slot of the committer's round, so a committer never
 * waits for a slot. Thread-safe; only {@link Writers#assign} blocks.
 */
public final class WriterTeam {
    private final TopicTable topic;
    private final WriterBrokers brokers;
    private final WriterMeters meters;
    private final WriterCount count;
    private final AvoidedBrokers avoided;
    private @Nullable Session session;
    private boolean isSoloDue;
    private volatile int size = 1;

    public WriterTeam(
            TopicTable topic, Duration lag, WriterCount.Limits limits, WriterBrokers brokers, WriterMeters meters) {
        this.topic = topic;
        this.brokers = brokers;
        this.meters = meters;
        count = new WriterCount(lag, limits);
        avoided = new AvoidedBrokers(topic.topic(), brokers.clock());
    }

    /** The number of writers of the latest commit. */
    public int size() {
        return size;
    }

    /** The writers of one round. The caller closes them, because the committer's process can die. */
    public synchronized Session open(RoundQueue.Slot slot) {
        session = new Session(slot);
        return session;
    }

    /** Frees the slot of a committer that only waits for other writers. Must be called periodically. */
    public synchronized void check() {
        if (session != null) {
            session.check();
        }
    }

    private void resize(int writers) {
        size = writers;
        meters.writers(writers);
    }

    /** Guarded by the lock of the team. */
    public final class Session implements Writers, AutoCloseable {
        private final RoundQueue.Slot slot;
        private List<AssignedWriter> assigned = List.of();
        private @Nullable AssignedWriter own;
        private boolean wasWaiting;
        private boolean isFinishing;
        private boolean hasCommitted;
        private double demand;
        private int maxSize = 1;
        private boolean isClosed;

        private Session(RoundQueue.Slot slot) {
            this.slot = slot;
        }

        @Override
        public List<Writer> assign(Map<Integer, Long> backlog) {
            int wanted;
            synchronized (WriterTeam.this) {
                settle(0);
                demand = Math.max(demand, count.demand(backlog));
                meters.demand(demand);
                wanted = isClosed || isSoloDue || avoided.contains(brokers.self()) ? 1 : count.wanted(backlog);
                isSoloDue = false;
            }
            if (wanted == 1) {
                return List.of();
            }
            Placement placement = new Placement(backlog, brokers.cluster().layout(topic));
            List<Reservation> reserved = new Reservations(topic, brokers, avoided).reserve(placement, wanted);
            return use(
                    reserved,
                    placement.divide(
                            reserved.stream().map(Reservation::brokerId).toList()));
        }

        private List<Writer> use(List<Reservation> reserved, List<Set<Integer>> shares) {
            synchronized (WriterTeam.this) {
                boolean isSplit = !isClosed
                        && shares.stream().filter(share -> !share.isEmpty()).count() > 1;
                List<AssignedWriter> writers = new ArrayList<>();
                for (int i = 0; i < reserved.size(); i++) {
                    AssignedWriter writer = new AssignedWriter(brokers, avoided, reserved.get(i), shares.get(i));
                    if (i == 0) {
                        own = writer;
                    }
                    if (isSplit && !shares.get(i).isEmpty()) {
                        writers.add(writer);
                    } else {
                        writer.cancel();
                    }
                }
                assigned = writers;
                return List.copyOf(writers);
            }
        }

        @Override
        public void deferSolo() {
            synchronized (WriterTeam.this) {
                isSoloDue = true;
            }
        }

        @Override
        public void committed(Work work) {
            synchronized (WriterTeam.this) {
                settle(work.writers());
                hasCommitted = true;
                count.observe(work);
                meters.committed(work);
                resize(Math.max(1, work.writers()));
                maxSize = Math.max(maxSize, work.writers());
            }
        }

        @Override
        public void dropped(Writer writer, String reason) {
            ((AssignedWriter) writer).dropped(reason);
        }

        /** Counts what became of the tasks of the last assignment, and takes the round's slot back. */
        private void settle(int contributors) {
            long started = assigned.stream().filter(AssignedWriter::isStarted).count();
            long failed = assigned.stream().filter(AssignedWriter::hasFailed).count();
            long committed = Math.min(
                    contributors,
                    assigned.stream().filter(AssignedWriter::hasResult).count());
            meters.tasks(committed, started - failed - committed, failed);
            assigned = List.of();
            wasWaiting = false;
            useSlot(true);
        }

        /** A round that is {@link io.freshet.tables.engine.Stage#FINISHING} needs no slot. */
        public void finishing(boolean finishing) {
            synchronized (WriterTeam.this) {
                if (isFinishing != finishing) {
                    isFinishing = finishing;
                    useSlot(true);
                }
            }
        }

        private void useSlot(boolean isWorking) {
            if (isWorking && !isFinishing) {
                slot.resume();
            } else {
                slot.suspend();
            }
        }

        private void check() {
            boolean isWaiting =
                    own != null && own.hasEnded() && !assigned.stream().allMatch(AssignedWriter::hasEnded);
            useSlot(!isWaiting || !wasWaiting);
            wasWaiting = isWaiting;
        }

        /** The maximum number of writers of a commit in this round. */
        public int maxSize() {
            synchronized (WriterTeam.this) {
                return maxSize;
            }
        }

        @Override
        public void close() {
            synchronized (WriterTeam.this) {
                isClosed = true;
                assigned.forEach(AssignedWriter::cancel);
                settle(0);
                // More brokers would not help a table that keeps failing.
                meters.demand(hasCommitted ? demand : 0);
                if (maxSize == 1) {
                    resize(1);
                }
                session = null;
            }
        }
    }
}
