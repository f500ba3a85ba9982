// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Virtual time, a bucket, a quorum, and owners of broker 5's WAL, one after the other. */
final class SimCluster {
    static final int BROKER = 5;

    final SimRuntime runtime;
    final SimBucket bucket;
    final SimQuorum quorum;
    UnaryOperator<S3WalConfig> settings = config -> config;
    SlotFormat slots = new SimpleSlots();

    SimCluster(long seed) {
        runtime = new SimRuntime(seed);
        bucket = new SimBucket(runtime);
        quorum = new SimQuorum(runtime, bucket);
    }

    /** A process that registers and begins to open the WAL. */
    Owner start() {
        return new Owner();
    }

    /** One that has opened it. */
    Owner open() {
        Owner owner = start();
        runtime.await(owner.opening);
        return owner;
    }

    /** Frees and retires sealed WALs, on {@code host}, once {@code streams} has all that they hold. */
    WalReclaim reclaim(SimRuntime.Host host, long periodMs, WalReclaim.CommittedEnds streams) {
        S3WalConfig config = settings.apply(S3WalConfig.of(BROKER, 0));
        return new WalReclaim(
                new WalReclaim.Config(periodMs, config.fenceRetentionMs()),
                new WalReclaim.Parts(
                        WalStores.of(bucket.client(host)),
                        slots,
                        quorum.catalog(),
                        quorum.client(host, Long.MAX_VALUE),
                        streams,
                        (job, durationMs) -> CompletableFuture.completedFuture(true)),
                host.services(new SimpleMeterRegistry()));
    }

    /** The same where objects hold everything. */
    WalReclaim reclaim(SimRuntime.Host host) {
        return reclaim(host, 5_000, streamId -> OptionalLong.of(Long.MAX_VALUE));
    }

    /** A record of an earlier WAL. */
    record Seen(long streamId, int leaderEpoch, long offset, String text) {}

    /** Opens its WAL, then reads what the sealed ones hold, as a broker does that opens its streams. */
    final class Owner {
        final SimRuntime.Host host = runtime.host();
        final long epoch = quorum.register();
        final SimpleMeterRegistry meters = new SimpleMeterRegistry();
        final List<Seen> recovered = new ArrayList<>();
        final CompletableFuture<S3Wal> opening;

        Owner() {
            S3WalConfig config = settings.apply(S3WalConfig.of(BROKER, epoch));
            ObjectStore store = bucket.client(host);
            WalRegistry registry = quorum.client(host, epoch);
            S3WalServices services = host.services(meters);
            SealedWals sealedWals = new SealedWals(
                    SealedWals.Bounds.DEFAULT, WalStores.of(store), quorum.catalog(), registry, slots, services);
            opening = S3Wal.open(config, store, registry, slots, services)
                    .thenCompose(wal -> readAll(sealedWals).thenApply(read -> wal));
        }

        private CompletableFuture<Void> readAll(SealedWals sealedWals) {
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (WalState wal : quorum.states()) {
                if (wal.isSealed() && !wal.isFreed()) {
                    done = done.thenCompose(former -> read(sealedWals, quorum.sealOf(wal.brokerEpoch())));
                }
            }
            return done;
        }

        private CompletableFuture<Void> read(SealedWals sealedWals, WalSeal seal) {
            return CompletableFuture.allOf(seal.streamEnds().entrySet().stream()
                    .map(stream -> sealedWals
                            .read(
                                    new SealedWals.Holding(BROKER, seal.brokerEpoch(), stream.getValue()),
                                    stream.getKey(),
                                    0,
                                    (leaderEpoch, baseOffset, endOffset, payload) ->
                                            see(stream.getKey(), leaderEpoch, baseOffset, payload))
                            .exceptionallyCompose(this::unlessFreed))
                    .toArray(CompletableFuture[]::new));
        }

        private CompletableFuture<Void> unlessFreed(Throwable error) {
            return FreshetException.of(error).kind() == ErrorKind.MISSING
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(error);
        }

        private void see(long streamId, int leaderEpoch, long offset, ByteBuffer payload) {
            recovered.add(new Seen(
                    streamId,
                    leaderEpoch,
                    offset,
                    StandardCharsets.UTF_8.decode(payload).toString()));
        }

        S3Wal wal() {
            return opening.join();
        }

        SimEntry append(long streamId, long offset, String text) {
            SimEntry entry = new SimEntry(streamId, (int) epoch, offset, text);
            wal().append(entry);
            return entry;
        }

        /** Appends and waits until it is durable. */
        SimEntry write(long streamId, long offset, String text) {
            SimEntry entry = append(streamId, offset, text);
            runtime.await(entry.lsn);
            return entry;
        }

        List<String> recoveredTexts() {
            return recovered.stream().map(Seen::text).toList();
        }

        void kill() {
            host.kill();
        }

        double count(String name) {
            return meters.get(name).counter().count();
        }
    }
}
