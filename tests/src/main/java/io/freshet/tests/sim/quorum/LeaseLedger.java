// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.metadata.MemberState;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;

/** What brokers were promised by leases, and whether they keep within them. */
public final class LeaseLedger {
    /** Leases end before, by a sixth of the session; clocks drift by two hundredths at most. */
    private static final long LONGEST_LEASE_NANOS = QuorumWorld.SESSION_MS * 1_000_000 * 5 / 6 * 103 / 100;

    private static final long SESSION_NANOS = QuorumWorld.SESSION_MS * 1_000_000;

    private final QuorumWorld world;
    private final QuorumLedger ledger;
    private final Map<Registration, Long> leases = new HashMap<>();
    private final Map<Registration, Long> revokedAtNanos = new HashMap<>();
    private final Map<TopicIdPartition, TreeMap<Integer, Long>> openings = new HashMap<>();

    LeaseLedger(QuorumWorld world, QuorumLedger ledger) {
        this.world = world;
        this.ledger = ledger;
    }

    private record Registration(int brokerId, long brokerEpoch) {}

    /** Records the response to a heartbeat sent at {@code sentNanos}, in true time, which grants the broker a lease. */
    void leased(int brokerId, long brokerEpoch, long sentNanos) {
        Registration registration = new Registration(brokerId, brokerEpoch);
        leases.merge(registration, sentNanos, Math::max);
        Long revokedNanos = revokedAtNanos.get(registration);
        ledger.check(
                revokedNanos == null || sentNanos + LONGEST_LEASE_NANOS <= revokedNanos + SESSION_NANOS,
                () -> registration
                        + " gets a lease that outlasts the revocation of its session by more than a session");
    }

    /** A session is revoked. The broker may still hold its lease, but no lease lasts longer than a session from now. */
    void revoked(MemberState member) {
        Registration registration = new Registration(member.brokerId(), member.brokerEpoch());
        if (revokedAtNanos.putIfAbsent(registration, world.time.nowNanos()) == null) {
            boolean isRunning = world.brokers().stream()
                    .anyMatch(broker -> broker.id() == member.brokerId()
                            && broker.brokerEpoch() == member.brokerEpoch()
                            && broker.mayServe());
            world.counts.add(isRunning ? "session of a serving broker is revoked" : "session is revoked");
        }
    }

    /** The quorum has written down, by the controller of {@code controllerId}, that a session is over. */
    void lapsed(MemberState member, int controllerId) {
        Long sentNanos = leases.get(new Registration(member.brokerId(), member.brokerEpoch()));
        if (sentNanos == null) {
            return;
        }
        long heldNanos = world.time.nowNanos() - sentNanos;
        ledger.check(
                heldNanos >= LONGEST_LEASE_NANOS,
                () -> member + " is taken for dead by node " + controllerId + " while its lease lasts, which began "
                        + heldNanos / 1_000_000 + " ms ago");
    }

    /** A broker acknowledges a write that it may acknowledge without its lease if the write is in its S3 WAL. */
    public void acknowledges(int brokerId, long brokerEpoch, Object partition, boolean isInS3Wal) {
        Long sentNanos = leases.get(new Registration(brokerId, brokerEpoch));
        if (!isInS3Wal || sentNanos == null) {
            acknowledges(brokerId, brokerEpoch, partition);
        } else if (world.time.nowNanos() > sentNanos + LONGEST_LEASE_NANOS) {
            world.counts.add(
                    partition instanceof TopicIdPartition
                            ? "acknowledged without a lease"
                            : "coordinator responds without a lease");
        }
    }

    /** A broker has opened the partition. */
    public void opened(TopicIdPartition partition, int leaderEpoch) {
        openings.computeIfAbsent(partition, first -> new TreeMap<>()).putIfAbsent(leaderEpoch, world.time.nowNanos());
    }

    /** A broker without a lease serves a read, which is wrong if the partition has had another leader for longer than {@code allowedMs}. */
    public void readsWithoutLease(TopicIdPartition partition, int leaderEpoch, long readAtNanos, long allowedMs) {
        world.counts.add("read without a lease");
        Map.Entry<Integer, Long> next =
                openings.getOrDefault(partition, new TreeMap<>()).higherEntry(leaderEpoch);
        if (next == null || next.getValue() >= readAtNanos || world.sabotage.leavesLeasesUnaudited()) {
            return;
        }
        world.counts.add("read from a replaced leader");
        long staleMs = (readAtNanos - next.getValue()) / 1_000_000;
        ledger.check(
                staleMs < allowedMs * 103 / 100,
                () -> "The leader of " + partition + " in epoch " + leaderEpoch
                        + " serves a read when its lease is over, " + staleMs + " ms after epoch " + next.getKey()
                        + " was opened");
    }

    /** A broker acknowledges an append to {@code partition}. */
    public void acknowledges(int brokerId, long brokerEpoch, Object partition) {
        if (world.sabotage.leavesLeasesUnaudited()) {
            return;
        }
        Long sentNanos = leases.get(new Registration(brokerId, brokerEpoch));
        ledger.check(
                sentNanos != null && world.time.nowNanos() <= sentNanos + LONGEST_LEASE_NANOS,
                () -> "broker " + brokerId + " of epoch " + brokerEpoch + " acknowledges an append to " + partition
                        + " when its lease is over: "
                        + (sentNanos == null
                                ? "it never had one"
                                : "it began " + (world.time.nowNanos() - sentNanos) / 1_000_000 + " ms ago"));
    }
}
