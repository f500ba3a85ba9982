// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStore.PutOutcome;
import io.freshet.objectstore.driver.Body;
import io.freshet.objectstore.driver.StoreDriver;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One process's way to a {@link SimBucket}: a {@link SimDriver} behind a link that can be cut. */
final class BucketDriver implements StoreDriver {
    private static final long TIMEOUT_MS = 700;
    private static final long CHECK_INTERVAL_MS = 100;

    private final World world;
    private final WalBuckets buckets;
    private final SimBucket bucket;
    private final SimProcess process;
    private final SimRandom random;
    private SimStore contents;
    private SimDriver driver;

    BucketDriver(World world, WalBuckets buckets, SimBucket bucket, SimProcess process) {
        this.world = world;
        this.buckets = buckets;
        this.bucket = bucket;
        this.process = process;
        this.random = world.random.fork();
        this.contents = bucket.contents();
        this.driver = new SimDriver(world, contents, process);
    }

    /** See {@link SimDriver#explains}. */
    boolean explains(FreshetException damage) {
        return driver.explains(damage);
    }

    private SimDriver driver() {
        if (contents != bucket.contents()) {
            contents = bucket.contents();
            driver = new SimDriver(world, contents, process);
        }
        return driver;
    }

    private <T> CompletableFuture<T> send(Function<SimDriver, CompletableFuture<T>> request) {
        SimBucket.Link link = bucket.link(process);
        if (link == SimBucket.Link.UP) {
            return request.apply(driver());
        }
        CompletableFuture<T> response = new CompletableFuture<>();
        process.after(
                link == SimBucket.Link.REFUSED ? random.between(1, 5) : TIMEOUT_MS,
                "link is cut",
                () -> response.completeExceptionally(
                        new FreshetException(ErrorKind.UNAVAILABLE, "No response from " + bucket)));
        return response;
    }

    private <T> CompletableFuture<T> write(
            String key, Body body, BiFunction<SimDriver, Body, CompletableFuture<T>> request) {
        if (bucket.link(process) == SimBucket.Link.SILENT && random.chance(0.3)) {
            SimDriver sentTo = driver();
            Body sent = Body.of(List.of(ByteBuffer.wrap(body.toArray())));
            whenLinkIsUp(() -> {
                world.counts.add("put arrives after its link is restored");
                request.apply(sentTo, sent).exceptionally(unheard -> null);
            });
        }
        return send(target -> request.apply(target, body)).whenComplete((done, error) -> {
            if (error == null) {
                buckets.stepped(process, key);
            }
        });
    }

    private void whenLinkIsUp(Runnable arrival) {
        world.process.after(random.between(1, 2 * CHECK_INTERVAL_MS), "held request", () -> {
            if (bucket.link(process) == SimBucket.Link.UP) {
                arrival.run();
            } else {
                whenLinkIsUp(arrival);
            }
        });
    }

    @Override
    public CompletableFuture<Void> put(String key, Body body, String nonce) {
        return write(key, body, (target, sent) -> target.put(key, sent, nonce));
    }

    @Override
    public CompletableFuture<PutOutcome> create(String key, Body body, String nonce) {
        return write(key, body, (target, sent) -> target.create(key, sent, nonce));
    }

    @Override
    public CompletableFuture<Author> authorOf(String key, String nonce) {
        return send(target -> target.authorOf(key, nonce));
    }

    @Override
    public CompletableFuture<Void> read(String key, long position, ByteBuffer into) {
        return send(target -> target.read(key, position, into));
    }

    @Override
    public CompletableFuture<Optional<ObjectStat>> stat(String key) {
        return send(target -> target.stat(key));
    }

    @Override
    public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
        CompletableFuture<ListPage> listed = send(target -> target.list(prefix, startAfter, maxKeys));
        if (prefix.equals(ObjectKeys.WAL_PREFIX) || !buckets.express().contains(bucket)) {
            return listed;
        }
        return listed.thenApply(page -> {
            buckets.stepped(process, prefix);
            return page.hasMore()
                    ? page
                    : new ListPage(
                            page.objects().stream()
                                    .filter(object -> !isMissed())
                                    .toList(),
                            false);
        });
    }

    private boolean isMissed() {
        boolean isMissed = random.chance(world.swarm.now(buckets.listingMisses));
        if (isMissed) {
            world.counts.add("listing misses a key");
        }
        return isMissed;
    }

    @Override
    public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
        return send(target -> target.delete(keys));
    }

    @Override
    public String describe() {
        return bucket.uri();
    }

    @Override
    public void close() {}
}
