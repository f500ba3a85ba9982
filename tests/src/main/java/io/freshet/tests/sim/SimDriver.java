// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.PageAssembly;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.tests.sim.SimStore.StoredObject;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One process's connection to the store. Requests have latency and may be lost, delayed or duplicated, and responses may be corrupted. */
public final class SimDriver implements StoreDriver {
    private static final String REQUEST = "store request";
    private static final String RESPONSE = "store answer";

    private final World world;
    private final SimStore store;
    private final SimProcess process;
    private final SimRandom random;
    /** Keys of which the last read gave bytes that the store does not hold. */
    private final Set<String> spoiled = new HashSet<>();

    private final Map<String, Integer> damagedReads = new HashMap<>();

    /** @param store what the process is given for the store; {@link World#store}, unless its operator is mistaken */
    public SimDriver(World world, SimStore store, SimProcess process) {
        this.world = world;
        this.store = store;
        this.process = process;
        this.random = world.random.fork();
    }

    /** Whether a corruption error is explained by the data that this process received, even if the stored object is intact. */
    boolean explains(FreshetException damage) {
        String message = String.valueOf(damage.getMessage());
        return spoiled.stream().anyMatch(message::contains);
    }

    @Override
    public CompletableFuture<Void> put(String key, Body body, String nonce) {
        byte[] bytes = body.toArray();
        return write("put", key, bytes.length, () -> {
            store.put(key, bytes, nonce);
            return null;
        });
    }

    @Override
    public CompletableFuture<PutOutcome> create(String key, Body body, String nonce) {
        byte[] bytes = body.toArray();
        CompletableFuture<PutOutcome> response = write("create", key, bytes.length, () -> {
            if (store.get(key) != null && !world.sabotage.putsAlways()) {
                return PutOutcome.ALREADY_EXISTS;
            }
            store.put(key, bytes, nonce);
            return PutOutcome.CREATED;
        });
        return response.whenComplete((outcome, error) -> {
            if (outcome == PutOutcome.CREATED) {
                world.sabotage.created(process, key, bytes);
            }
        });
    }

    private <T extends @org.jspecify.annotations.Nullable Object> CompletableFuture<T> write(
            String what, String key, int sizeBytes, Supplier<T> effect) {
        CompletableFuture<T> response = new CompletableFuture<>();
        Swarm swarm = world.swarm;
        world.time.note(process, what, key.hashCode(), sizeBytes);
        world.time.trace(process, () -> what + " " + key);
        long arrivesMs = latencyMs();
        if (random.chance(swarm.now(swarm.putFails))) {
            world.counts.add("put fails");
            fail(arrivesMs, response, what + " of " + key);
        } else if (random.chance(swarm.now(swarm.putIsLate))) {
            world.counts.add("put arrives late, after its failure");
            fail(arrivesMs, response, what + " of " + key);
            world.process.after(arrivesMs + random.between(100, World.MAX_LATE_MS), REQUEST, () -> arrive(effect));
        } else {
            boolean isLost = random.chance(swarm.now(swarm.putLosesResponse));
            if (isLost) {
                world.counts.add("put loses its answer");
            }
            world.process.after(arrivesMs, REQUEST, () -> apply(response, effect, isLost, what + " of " + key));
            if (random.chance(swarm.now(swarm.putIsDoubled))) {
                world.counts.add("put arrives twice");
                world.process.after(arrivesMs + random.between(1, World.MAX_LATE_MS), REQUEST, () -> arrive(effect));
            }
        }
        return response;
    }

    /** Delivers a duplicate request, or one that has already failed for its caller. The response is dropped. */
    private static <T> void arrive(Supplier<T> effect) {
        new CompletableFuture<T>().complete(effect.get());
    }

    private <T> void apply(CompletableFuture<T> response, Supplier<T> effect, boolean isLost, String what) {
        if (isRejected(response, what)) {
            return;
        }
        T value = effect.get();
        if (isLost) {
            fail(latencyMs(), response, what);
        } else {
            process.after(latencyMs(), RESPONSE, () -> response.complete(value));
        }
    }

    private boolean isRejected(CompletableFuture<?> response, String what) {
        if (store.failsAfterMs() > 0) {
            fail(store.failsAfterMs(), response, what);
            return true;
        }
        if (!store.isStormy() || world.swarm.isHealed()) {
            return false;
        }
        world.counts.add("503");
        process.after(
                latencyMs(),
                RESPONSE,
                () -> response.completeExceptionally(
                        new FreshetException(ErrorKind.THROTTLED, "503 slow down: " + what)));
        return true;
    }

    private void fail(long afterMs, CompletableFuture<?> response, String what) {
        process.after(
                afterMs,
                RESPONSE,
                () -> response.completeExceptionally(
                        new FreshetException(ErrorKind.UNAVAILABLE, "No answer to " + what)));
    }

    private long latencyMs() {
        Swarm swarm = world.swarm;
        if (random.chance(swarm.now(swarm.requestIsSlow))) {
            world.counts.add("store is slow");
            return random.between(200, 3_000);
        }
        return random.between(2, 30);
    }

    private <T> CompletableFuture<T> request(String what, Supplier<T> request) {
        CompletableFuture<T> response = new CompletableFuture<>();
        Swarm swarm = world.swarm;
        if (random.chance(swarm.now(swarm.readFails))) {
            world.counts.add("read fails");
            fail(latencyMs(), response, what);
            return response;
        }
        world.process.after(latencyMs(), REQUEST, () -> {
            if (isRejected(response, what)) {
                return;
            }
            try {
                T value = request.get();
                process.after(latencyMs(), RESPONSE, () -> response.complete(value));
            } catch (FreshetException e) {
                process.after(latencyMs(), RESPONSE, () -> response.completeExceptionally(e));
            }
        });
        return response;
    }

    @Override
    public CompletableFuture<Author> authorOf(String key, String nonce) {
        return request("author of " + key, () -> {
            StoredObject object = store.get(key);
            if (object == null) {
                return Author.NO_OBJECT;
            }
            return object.nonce().equals(nonce) ? Author.SAME_NONCE : Author.OTHER_NONCE;
        });
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
        String what = "read of " + key;
        Swarm swarm = world.swarm;
        return request(what, () -> bytes(key, position, target.remaining())).thenCompose(bytes -> {
            if (random.chance(swarm.now(swarm.readIsTruncated))) {
                world.counts.add("read is truncated");
                target.duplicate().put(bytes, 0, random.below(bytes.length));
                return CompletableFuture.failedFuture(
                        new FreshetException(ErrorKind.UNAVAILABLE, "The answer broke off: " + what));
            }
            spoiled.remove(key);
            if (!random.chance(swarm.now(swarm.readIsCorrupt))) {
                damagedReads.remove(key);
            } else if (mayDamage(key)) {
                world.counts.add("read is corrupt");
                world.time.trace(process, () -> "is given damaged bytes by the " + what);
                spoiled.add(key);
                bytes[random.below(bytes.length)] ^= (byte) (1 << random.below(8));
            }
            target.duplicate().put(bytes);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** After three damaged reads in a row, a broker treats a state block as lost, which the ledger does not allow. */
    private boolean mayDamage(String key) {
        return !key.startsWith("data/") || damagedReads.merge(key, 1, Integer::sum) % 3 != 0;
    }

    private byte[] bytes(String key, long position, int length) {
        StoredObject object = store.get(key);
        if (object == null) {
            throw new FreshetException(ErrorKind.MISSING, "There is no object " + key);
        }
        if (position + length > object.bytes().length) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "Object " + key + " ends before position " + (position + length));
        }
        byte[] bytes = new byte[length];
        System.arraycopy(object.bytes(), (int) position, bytes, 0, length);
        return bytes;
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return request(
                "stat of " + key,
                () -> Optional.ofNullable(store.get(key))
                        .map(object -> new ObjectStat(key, object.bytes().length, object.modifiedAtMs())));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        return request(
                        "list of " + prefix,
                        () -> PageAssembly.fill(
                                maxKeys,
                                store.respondToList(prefix, startAfter, maxKeys),
                                position -> CompletableFuture.completedFuture(
                                        store.continueList(prefix, Objects.requireNonNull(position.token())))))
                .thenCompose(page -> page);
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        Swarm swarm = world.swarm;
        return this.<Map<String, String>>request("delete", () -> {
                    Map<String, String> failed = new HashMap<>();
                    for (String key : keys) {
                        if (random.chance(swarm.now(swarm.deleteFails))) {
                            world.counts.add("delete of one key fails");
                            failed.put(key, "internal error");
                        } else {
                            world.time.note(process, "delete", key.hashCode(), 0);
                            world.time.trace(process, () -> "delete " + key);
                            store.delete(key);
                        }
                    }
                    return failed;
                })
                .thenApply(DeleteOutcome::new);
    }

    @Override
    public String describe() {
        return "sim:";
    }

    @Override
    public void close() {}
}
