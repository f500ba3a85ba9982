// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import io.freshet.objectstore.ObjectStore;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumWorld;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The bucket as one process sees it. The process sometimes crashes after a put, before it can send the command. */
record RegistryBucket(ObjectStore real, QuorumWorld world, NodeRun run, RegistrySabotage sabotage)
        implements ObjectStore {
    private static final double CRASH_AFTER_PUT = 0.02;

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        if (sabotage == RegistrySabotage.PUT_IS_SKIPPED) {
            return CompletableFuture.completedFuture(PutOutcome.CREATED);
        }
        if (sabotage == RegistrySabotage.PUT_OVERWRITES) {
            return real.put(key, body).thenApply(nothing -> PutOutcome.CREATED);
        }
        return real.putIfAbsent(key, body).thenCompose(outcome -> {
            if (outcome != PutOutcome.CREATED || !run.random().chance(world.swarm.now(CRASH_AFTER_PUT))) {
                return CompletableFuture.completedFuture(outcome);
            }
            world.counts.add("crash between the put and the command");
            run.process().after(0, "crash", () -> {
                run.node().crash();
                run.node().startAfter(run.random().between(100, 3_000));
            });
            return new CompletableFuture<>();
        });
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return sabotage == RegistrySabotage.NO_ROLL_FORWARD
                ? CompletableFuture.completedFuture(new ListPage(List.of(), false))
                : real.list(prefix, startAfter, maxKeys);
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        return real.read(key, position, target);
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return real.stat(key);
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
        throw new IllegalStateException("The registry must not overwrite " + key);
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        throw new IllegalStateException("The registry must not delete " + keys);
    }

    @Override
    public String describe() {
        return real.describe();
    }

    @Override
    public void close() {
        real.close();
    }
}
