// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.schemas.store.BucketBackedStore;
import io.freshet.tests.sim.SimDriver;
import io.freshet.tests.sim.SimRandom;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.tests.sim.quorum.Workload;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends bursts of registrations, deletions and reads to random nodes. */
final class RegistryWorkload implements Workload {
    /** The maximum number of commits that the bucket has at the start, as after a rebuild; more than one batch. */
    private static final int MAX_INHERITED = 80;

    private final QuorumWorld world;
    private final World storage;
    private final RegistrySabotage sabotage;
    private final SimRandom random;
    private final RegistryLedger ledger;
    private final Map<NodeRun, RegistryClient> clients = new HashMap<>();
    private long requests;
    private boolean isOver;

    RegistryWorkload(QuorumWorld world, World storage, RegistrySabotage sabotage) {
        this.world = world;
        this.storage = storage;
        this.sabotage = sabotage;
        this.random = world.random.fork();
        this.ledger = new RegistryLedger(world.ledger, storage.store);
    }

    @Override
    public void start(Course course) {
        // Without a barrier, inherited commits would expose the missing roll-forward first.
        if (random.chance(0.5) && sabotage != RegistrySabotage.NO_BARRIER) {
            inherit(random.between(1, MAX_INHERITED));
        }
        burst();
    }

    private void inherit(long count) {
        world.counts.add("the quorum is behind the bucket");
        int checksum = 0;
        for (long id = 1; id <= count; id++) {
            RegistryCommit commit = new RegistryCommit(id, checksum, RegistryClient.registration(id, "old-" + id, 0));
            storage.store.put(
                    RegistryObjects.key(id), RegistryObjects.encode(commit).array(), "inherited");
            ledger.assigned(id, "old-" + id);
            checksum = commit.checksum();
        }
    }

    private void burst() {
        List<NodeRun> ready = ready();
        for (int i = random.below(4); i >= 0 && !ready.isEmpty(); i--) {
            send(ready.get(random.below(ready.size())), nextRequest());
        }
        world.process.after(random.between(1, 600), "registry client", () -> {
            if (!isOver) {
                burst();
            }
        });
    }

    private Function<RegistryClient, CompletableFuture<Void>> nextRequest() {
        long request = ++requests;
        if (random.chance(0.3)) {
            return RegistryClient::readAll;
        }
        if (random.chance(0.15)) {
            long id = ledger.newestId() - random.below(3);
            return client -> client.delete(id);
        }
        String schema = "schema-" + (request - random.below(8));
        return client -> client.register(schema, request);
    }

    private List<NodeRun> ready() {
        return world.runs().stream().filter(NodeRun::isReady).toList();
    }

    private void send(NodeRun run, Function<RegistryClient, CompletableFuture<Void>> request) {
        run.process()
                .after(
                        0,
                        "registry request",
                        () -> request.apply(clients.computeIfAbsent(run, this::open))
                                .exceptionally(error -> {
                                    failed(FreshetException.of(error));
                                    return null;
                                }));
    }

    private void failed(FreshetException error) {
        world.counts.add("registry request fails");
        boolean isSpoiledRead = storage.swarm.readIsCorrupt > 0
                && String.valueOf(error.getMessage()).contains("fails its checksum");
        world.ledger.check(
                error.kind().isRetriable() || error.kind() == ErrorKind.INDETERMINATE || isSpoiledRead,
                () -> "A registry request failed with " + error.kind() + ": " + error.getMessage());
    }

    private RegistryClient open(NodeRun run) {
        ObjectStore objects = ObjectStores.over(
                new SimDriver(storage, storage.store, run.process()),
                new RetryPolicy(1 + random.below(3), 50, 500),
                run.meters(),
                run.process(),
                run.process(),
                random.fork());
        BucketBackedStore store =
                BucketBackedStore.open(run.quorum(), new RegistryBucket(objects, world, run, sabotage), run.process());
        return new RegistryClient(world, run, store, ledger, sabotage);
    }

    @Override
    public long longestUseMs() {
        return 30_000;
    }

    @Override
    public void step() {
        if (random.chance(storage.swarm.storms * 0.05)) {
            storage.store.storm(random.between(300, 3_000));
        }
    }

    @Override
    public void heal() {
        isOver = true;
        storage.swarm.heal();
    }

    @Override
    public @Nullable String whoWaits() {
        return null;
    }

    /** Every node registers a schema, and reads all IDs. */
    @Override
    public void settle(Course course) {
        Set<NodeRun> served = new HashSet<>();
        course.runUntil(
                Course.HEAL_LIMIT_MS,
                () -> {
                    for (NodeRun run : ready()) {
                        if (!served.contains(run)) {
                            long request = ++requests;
                            send(
                                    run,
                                    client -> client.register("last-" + run.id(), request)
                                            .thenCompose(nothing -> client.readAll())
                                            .thenRun(() -> served.add(run)));
                        }
                    }
                    return served.containsAll(world.runs());
                },
                () -> "the registry does not serve on every node");
    }

    @Override
    public void audit() {
        ledger.auditBucket();
    }

    @Override
    public @Nullable String violation() {
        return null;
    }

    @Override
    public long acknowledged() {
        return ledger.assignedCount();
    }

    @Override
    public long consumed() {
        return 0;
    }
}
