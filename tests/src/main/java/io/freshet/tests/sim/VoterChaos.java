// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Faults of the voters, each of which ends after a few seconds. A second disk loses data only when no WAL depends on the first. */
final class VoterChaos {
    private static final long TICK_MS = 250;
    /** By then, all faults have ended and their requests have timed out. */
    private static final long OPERATOR_DELAY_MS = 20_000;

    private final World world;
    private final SimVoters voters;
    private final Chaos chaos;
    private final SimRandom random;
    private final List<Consumer<SimVoter>> faults = new ArrayList<>();
    private final double faultChance;
    private final double sceneChance;
    /** The marks under which a disk may have lost slots. */
    private final Set<String> harmed = new HashSet<>();

    VoterChaos(World world, SimVoters voters, Chaos chaos) {
        this.world = world;
        this.voters = voters;
        this.chaos = chaos;
        this.random = world.random.fork();
        this.faultChance = random.nextDouble() * 0.3;
        this.sceneChance = 0.02 + random.nextDouble() * 0.08;
        faults.addAll(List.of(
                voter -> voter.stall(anyMs()),
                voter -> voter.disk.fill(anyMs()),
                voter -> voter.disk.fail(anyMs()),
                voter -> voters.cut(voter, process -> true, anyMs()),
                voter -> beforeSync(voter, () -> restart(voter, random.chance(0.7))),
                voter -> beforeSync(voter, this::loseAllPower),
                this::empty,
                this::corrupt,
                this::replace,
                voter -> later(anyMs(), rollback(voter))));
        faults.removeIf(fault -> random.chance(0.4));
        faults.add(voter -> restart(voter, random.chance(0.5)));
        if (random.chance(0.2)) {
            restart(any(voters.all()), false); // it is down when the first WALs are opened
        }
    }

    void start() {
        if (random.chance(faultChance)) {
            any(faults).accept(any(voters.all()));
        }
        if (random.chance(sceneChance)) {
            takeOver(world.ownerOf(any(world.ledger.streams()).streamId));
        }
        later(TICK_MS, this::start);
    }

    /** Call it when the swarm is healed. An operator accepts a loss where the design requires it, and no record may be lost even then. */
    void end() {
        world.process.after(OPERATOR_DELAY_MS, "operator", () -> {
            for (WalState wal : wals()) {
                if (!wal.isSealed() && isBeyondOneFailure(wal)) {
                    note("operator ends a WAL after two failures", wal.brokerId());
                    world.store.put(ObjectKeys.walTakeoverKey(wal.brokerId(), wal.brokerEpoch()), new byte[1], "");
                }
            }
        });
    }

    /** One voter is gone for good, and another one has restarted. */
    private boolean isBeyondOneFailure(WalState wal) {
        List<WalStore> changed = wal.placement().stores().stream()
                .filter(store -> store.isMarked() && !voters.isCurrent(store))
                .toList();
        return changed.size() >= 2
                && changed.stream().anyMatch(store -> voters.of(store).isEmpty());
    }

    private void takeOver(SimBroker broker) {
        Incarnation owner = broker.current();
        List<SimVoter> stores = new ArrayList<>();
        wals().stream()
                .filter(wal -> wal.brokerId() == broker.id() && !wal.isSealed())
                .flatMap(wal -> wal.placement().stores().stream())
                .forEach(store -> voters.of(store).ifPresent(stores::add));
        if (owner == null || !owner.isServing() || stores.size() != 3) {
            return;
        }
        Collections.rotate(stores, random.below(3));
        Predicate<SimProcess> isOwner = owner.process()::equals;
        switch (random.below(4)) {
            case 0 -> {
                note("running owner is taken over", broker.id());
                owner.follower().stall(6_000);
                voters.cut(stores.get(0), isOwner.negate(), anyMs());
                chaos.declareDead(broker);
            }
            case 1 -> {
                note("last slots reach one voter", broker.id());
                stores.subList(1, 3).forEach(voter -> voters.cut(voter, isOwner, anyMs()));
                later(random.between(50, 400), () -> {
                    voters.cut(any(stores), process -> process.number() % 2 == 0, anyMs());
                    chaos.declareDead(broker);
                });
            }
            default -> loseWithOwner(broker, stores, isOwner);
        }
    }

    /** Two voters confirm the last slots. One of them loses these when the owner fails, and the other one may be unreachable. */
    private void loseWithOwner(SimBroker broker, List<SimVoter> stores, Predicate<SimProcess> isOwner) {
        SimVoter lost = stores.get(0);
        Runnable loss = any(List.of(rollback(lost), () -> empty(lost), () -> corrupt(lost), () -> replace(lost)));
        long ms = random.between(100, 600);
        voters.cut(stores.get(2), isOwner, ms);
        later(ms, () -> {
            note("voter is lost with the owner", lost.id);
            broker.crash(anyMs());
            loss.run();
            voters.cut(stores.get(1), process -> true, random.chance(0.6) ? 2_000 + anyMs() : 0);
            chaos.declareDead(broker);
        });
    }

    private void restart(SimVoter voter, boolean losesPower) {
        note(losesPower ? "voter loses power" : "voter crashes", voter.id);
        voter.kill();
        if (losesPower) {
            voter.disk.losePower();
        }
        world.process.after(anyMs(), "voter starts", () -> {
            if (voter.replica().isEmpty() && voters.all().contains(voter)) {
                voter.start();
            }
        });
    }

    private void loseAllPower() {
        world.counts.add("all voters lose power");
        voters.all().forEach(voter -> restart(voter, true));
        if (random.chance(0.6)) {
            world.brokers.forEach(SimBroker::crash);
        }
    }

    private void empty(SimVoter voter) {
        if (mayHarm(voter, "disk is emptied")) {
            voter.disk.restore(Map.of());
            if (random.chance(0.7)) {
                restart(voter, true);
            }
        }
    }

    private void corrupt(SimVoter voter) {
        if (mayHarm(voter, "disk is corrupted")) {
            voter.disk.corrupt();
            if (random.chance(0.5)) {
                restart(voter, true);
            }
        }
    }

    /** Returns the fault that rolls the disk back to its present contents. */
    private Runnable rollback(SimVoter voter) {
        Map<String, byte[]> snapshot = voter.disk.snapshot();
        return () -> {
            if (mayHarm(voter, "disk is rolled back")) {
                restart(voter, true);
                voter.disk.restore(snapshot);
            }
        };
    }

    private void replace(SimVoter voter) {
        if (voters.all().size() >= 3 && mayHarm(voter, "voter is replaced")) {
            voter.kill();
            voter.disk.restore(Map.of());
            voters.remove(voter);
            world.process.after(anyMs(), "voter is added", voters::add);
        }
    }

    /** Records the fault if it is allowed. */
    private boolean mayHarm(SimVoter voter, String fault) {
        Set<String> inUse = new HashSet<>();
        voters.all().forEach(other -> other.mark().ifPresent(inUse::add));
        wals().forEach(wal -> wal.placement().stores().forEach(store -> inUse.add(store.mark())));
        inUse.removeAll(voter.marks());
        if (!voters.all().contains(voter) || !Collections.disjoint(inUse, harmed)) {
            return false;
        }
        harmed.addAll(voter.marks());
        note(fault, voter.id);
        return true;
    }

    private List<WalState> wals() {
        return world.cluster().manifests().wals().stream()
                .filter(wal -> wal.isExpress() && !wal.isFreed())
                .toList();
    }

    private void beforeSync(SimVoter voter, Runnable fault) {
        voter.disk.beforeNextSync(() -> unlessHealed(fault));
    }

    private void later(long ms, Runnable fault) {
        world.process.after(ms, "voter chaos", () -> unlessHealed(fault));
    }

    private void unlessHealed(Runnable fault) {
        if (!world.swarm.isHealed()) {
            fault.run();
        }
    }

    private void note(String fault, int nodeId) {
        world.counts.add(fault);
        world.time.note(world.process, fault, nodeId, 0);
    }

    private long anyMs() {
        return random.between(20, random.chance(0.6) ? 800 : 6_000);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }
}
