// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.WalRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The quorum's WAL state in virtual time. Like the real quorum, it rejects a stale registration only when that registration opens a WAL or
 * trims an open one.
 */
final class SimQuorum {
    private final SimRuntime runtime;
    private final SimBucket bucket;
    private final TreeMap<Long, WalState> wals = new TreeMap<>();
    private final Map<Long, WalSeal> seals = new HashMap<>();
    private long newestEpoch;
    private long nextId = 1;
    int commands;
    boolean areRecordsNeededElsewhere;
    SimBucket.Network network = (op, key) -> SimBucket.Fate.after(2, 2);

    SimQuorum(SimRuntime runtime, SimBucket bucket) {
        this.runtime = runtime;
        this.bucket = bucket;
    }

    /** A new registration of the one broker. */
    long register() {
        return ++newestEpoch;
    }

    List<WalState> states() {
        return new ArrayList<>(wals.values());
    }

    WalSeal sealOf(long epoch) {
        return Objects.requireNonNull(seals.get(epoch));
    }

    /** Marks a sealed WAL as completely uploaded. */
    void free(long epoch) {
        WalState state = Objects.requireNonNull(wals.get(epoch));
        wals.put(epoch, new WalState(state.brokerId(), epoch, state.sealedEndSlot(), state.sealedEndSlot()));
    }

    WalCatalog catalog() {
        return new WalCatalog() {
            @Override
            public List<WalState> wals() {
                return states();
            }

            @Override
            public Optional<WalSeal> seal(int brokerId, long brokerEpoch) {
                return Optional.ofNullable(seals.get(brokerEpoch));
            }
        };
    }

    WalRegistry client(SimRuntime.Host host, long callerEpoch) {
        return new Client(host, callerEpoch);
    }

    private final class Client implements WalRegistry {
        private final SimRuntime.Host host;
        private final long callerEpoch;

        Client(SimRuntime.Host host, long callerEpoch) {
            this.host = host;
            this.callerEpoch = callerEpoch;
        }

        private void requireNewest() {
            if (callerEpoch < newestEpoch) {
                throw new FreshetException(ErrorKind.FENCED, "Registration " + callerEpoch + " is old");
            }
        }

        private <T> CompletableFuture<T> command(String op, Supplier<T> effect) {
            CompletableFuture<T> response = new CompletableFuture<>();
            if (host.isDead()) {
                return response;
            }
            commands++;
            SimBucket.Fate fate = network.next(op, "");
            if (host.isDead()) {
                return response;
            }
            if (fate.effectMs() < 0) {
                runtime.schedule(
                        fate.responseMs(),
                        () -> host.run(() -> response.completeExceptionally(
                                new FreshetException(ErrorKind.UNAVAILABLE, "Simulated: no leader"))));
                return response;
            }
            runtime.schedule(fate.effectMs(), () -> {
                CompletableFuture<T> outcome = new CompletableFuture<>();
                try {
                    outcome.complete(effect.get());
                } catch (FreshetException e) {
                    outcome.completeExceptionally(e);
                }
                runtime.schedule(
                        fate.responseMs(),
                        () -> host.run(() -> {
                            if (!fate.hasResponse()) {
                                response.completeExceptionally(
                                        new FreshetException(ErrorKind.INDETERMINATE, "Simulated: answer lost"));
                                return;
                            }
                            outcome.whenComplete((value, error) -> {
                                if (error == null) {
                                    response.complete(value);
                                } else {
                                    response.completeExceptionally(error);
                                }
                            });
                        }));
            });
            return response;
        }

        @Override
        public List<WalState> wals(int brokerId) {
            return states();
        }

        @Override
        public CompletableFuture<Optional<WalState>> refreshed(int brokerId, long brokerEpoch) {
            return command("refresh", () -> Optional.ofNullable(wals.get(brokerEpoch)));
        }

        @Override
        public CompletableFuture<Void> open(int brokerId, long brokerEpoch) {
            return command("open", () -> {
                requireNewest();
                wals.putIfAbsent(brokerEpoch, new WalState(brokerId, brokerEpoch, 0, WalState.NOT_SEALED));
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> place(int brokerId, long walEpoch, WalPlacement placement) {
            return command("place", () -> {
                requireNewest();
                long start = wals.containsKey(walEpoch) ? wals.get(walEpoch).startSlot() : 0;
                wals.put(walEpoch, new WalState(brokerId, walEpoch, start, WalState.NOT_SEALED, placement));
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> seal(WalSeal seal) {
            return command("seal", () -> {
                WalState state = wals.get(seal.brokerEpoch());
                WalSeal former = seals.get(seal.brokerEpoch());
                if (state == null || (former != null && !former.equals(seal))) {
                    throw new FreshetException(ErrorKind.INVALID, "Sealed otherwise: " + former + ", now " + seal);
                }
                String fence = ObjectKeys.slotKey(seal.brokerId(), seal.brokerEpoch(), seal.endSlot());
                if (state.placement().isMain() && !bucket.keys().contains(fence)) {
                    throw new AssertionError("Sealed without a fence at " + fence);
                }
                seals.put(seal.brokerEpoch(), seal);
                wals.put(
                        seal.brokerEpoch(),
                        new WalState(
                                state.brokerId(),
                                state.brokerEpoch(),
                                state.startSlot(),
                                seal.endSlot(),
                                state.placement()));
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> trim(int brokerId, long brokerEpoch, long startSlot) {
            return command("trim", () -> {
                WalState state = wals.get(brokerEpoch);
                if (state == null && seals.containsKey(brokerEpoch)) {
                    return null; // retired
                }
                if (state != null && !state.isSealed()) {
                    requireNewest();
                }
                if (state == null
                        || (state.isSealed() && (startSlot != state.sealedEndSlot() || areRecordsNeededElsewhere))) {
                    throw new FreshetException(ErrorKind.INVALID, "No such slots: " + state + ", " + startSlot);
                }
                long start = Math.max(startSlot, state.startSlot());
                wals.put(
                        brokerEpoch,
                        new WalState(brokerId, brokerEpoch, start, state.sealedEndSlot(), state.placement()));
                return null;
            });
        }

        @Override
        public CompletableFuture<Void> retire(int brokerId, long brokerEpoch) {
            return command("retire", () -> {
                WalState state = wals.get(brokerEpoch);
                if (state != null && !state.isFreed()) {
                    throw new FreshetException(ErrorKind.INVALID, "Not freed: " + state);
                }
                wals.remove(brokerEpoch);
                return null;
            });
        }

        @Override
        public CompletableFuture<IdRange> reserveObjectIds(int count) {
            return command("ids", () -> {
                long first = nextId;
                nextId += count;
                return new IdRange(first, nextId);
            });
        }
    }
}
