// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.zones.relay.RelayWorld.CallFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Order and outcomes under faults. A message is its number, padded; the owner returns that number. */
class RelayTest {
    private static final int LARGE = 300_000;
    private static final RelayPolicy ON = new RelayPolicy(false, 140);

    private RelayWorld world = new RelayWorld(1, 2 << 20);
    private final RelayConnection connection = new RelayConnection();
    private final List<Integer> handled = new ArrayList<>();
    private final List<CompletableFuture<ByteBuffer>> sent = new ArrayList<>();
    private IntFunction<Long> appendMs = number -> 5L;
    private RelayReceiver owner = startOwner(1);

    private RelayReceiver startOwner(int id) {
        return world.startOwner(id, message -> {
            int number = message.view().getInt();
            handled.add(number);
            return world.after(appendMs.apply(number))
                    .thenApply(due -> ByteBuffer.allocate(4).putInt(0, number));
        });
    }

    private void send(RelayConnection from, int ownerId, int sizeBytes, long thenMs) {
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes).putInt(0, sent.size());
        sent.add(world.relay.send(from, ownerId, RelayMessage.of(bytes)));
        world.advance(thenMs);
    }

    /** Each becomes a delivery of its own. */
    private void sendThree() {
        IntStream.range(0, 3).forEach(i -> send(connection, 1, LARGE, 150));
    }

    private List<String> outcomes() {
        return sent.stream()
                .map(result -> result.handle((bytes, error) -> error == null
                                ? String.valueOf(bytes.getInt(0))
                                : FreshetException.of(error).kind().name())
                        .getNow("waiting"))
                .toList();
    }

    private void assertNothingIsLeft() {
        world.advance(60_000);
        assertThat(outcomes()).doesNotContain("waiting");
        assertThat(world.relay.heldBytes()).isZero();
        assertThat(owner.heldBytes()).isZero();
        assertThat(world.store.objects).isEmpty();
    }

    @Test
    void ownersShareOneObjectAndUsedObjectsAreDeletedTogether() {
        startOwner(2);
        send(connection, 1, 100, 0);
        send(connection, 2, 100, 300);
        assertThat(List.of(world.store.puts, world.store.gets)).containsExactly(1, 2);
        send(connection, 1, 100, 0);

        assertNothingIsLeft();
        assertThat(outcomes()).containsExactly("0", "1", "2");
        assertThat(world.store.deletes).isOne();
        assertThat(world.recordBytesByNetwork).isZero();
    }

    @Test
    void aSlowPutOrGetIsNotOvertaken() {
        world.store.putMs = size -> world.store.puts == 1 ? 900 : 30;
        world.store.getMs = size -> world.store.gets == 2 ? 900 : 20;
        sendThree();

        assertNothingIsLeft();
        assertThat(handled).containsExactly(0, 1, 2);
    }

    @Test
    void strictHandlesNothingBehindAFailedPut() {
        world.store.putMs = size -> world.store.puts == 2 ? -400 : 30;
        assertOnlyTheFirstIsHandled();
    }

    @Test
    void strictHandlesNothingBehindAFailedGet() {
        world.store.getMs = size -> world.store.gets == 2 ? -400 : 20;
        assertOnlyTheFirstIsHandled();
    }

    private void assertOnlyTheFirstIsHandled() {
        sendThree();
        world.advance(1_000);
        send(connection, 1, LARGE, 0);
        send(new RelayConnection(), 1, LARGE, 0);

        assertNothingIsLeft();
        assertThat(outcomes()).containsExactly("0", "UNAVAILABLE", "UNAVAILABLE", "UNAVAILABLE", "4");
        assertThat(handled).containsExactly(0, 4);
        assertThat(world.recordBytesByNetwork).isZero();
    }

    @Test
    void corruptBytesNeverReachTheHandler() {
        world.store.corruptsReads = true;
        send(connection, 1, 100, 0);

        assertNothingIsLeft();
        assertThat(outcomes()).containsExactly("UNAVAILABLE");
        assertThat(handled).isEmpty();
    }

    @Test
    void onSendsSmallBatchesOverTheNetworkWithoutLingering() {
        world.policy = ON;
        send(connection, 1, 10_000, 15);

        assertThat(outcomes()).containsExactly("0");
        assertThat(world.store.puts).isZero();
        assertThat(world.recordBytesByNetwork).isEqualTo(10_000);
    }

    @Test
    void onFallsBackToTheNetworkWhenPutsHang() {
        world.store.putMs = size -> world.store.puts == 2 ? 40_000 : 30;
        assertFallsBack(RelayObserver.Failure.PUT);
    }

    @Test
    void onFallsBackToTheNetworkWhenGetsFail() {
        world.store.getMs = size -> world.store.gets == 2 ? -400 : 20;
        assertFallsBack(RelayObserver.Failure.GET);
    }

    private void assertFallsBack(RelayObserver.Failure failure) {
        world.policy = ON;
        sendThree();
        world.advance(2_500);
        send(connection, 1, LARGE, 20);

        assertThat(outcomes()).containsExactly("0", "1", "2", "3");
        assertThat(handled).containsExactly(0, 1, 2, 3);
        assertThat(world.store.puts).as("the store is avoided for a while").isEqualTo(3);
        assertThat(world.failures).containsOnlyKeys(failure);
        assertNothingIsLeft();
    }

    @Test
    void aHeldRequestOutlastsTheLimitOfACallAndDoesNotDelayOthersForLong() {
        appendMs = number -> number == 0 ? 29_000L : 5L;
        send(connection, 1, 100, 0);
        send(new RelayConnection(), 1, 100, 800);
        send(new RelayConnection(), 1, 100, 220);
        assertThat(outcomes()).containsExactly("waiting", "1", "2");

        assertNothingIsLeft();
        assertThat(outcomes()).containsExactly("0", "1", "2");
    }

    @Test
    void aSlowOwnerPushesBackAndDoesNotHoldUpAnother() {
        startOwner(2);
        appendMs = number -> number < 10 ? 8_000L : 5L;
        IntStream.range(0, 10).forEach(i -> send(new RelayConnection(), 1, LARGE, 150));
        send(connection, 2, LARGE, 220);

        assertThat(outcomes().subList(6, 11))
                .containsExactly("waiting", "UNAVAILABLE", "UNAVAILABLE", "UNAVAILABLE", "10");
        assertThat(handled).as("the owner's memory is full").containsExactly(0, 1, 2, 3, 4, 5, 10);
        assertThat(List.of(world.relay.isCongested(1), world.relay.isCongested(2)))
                .containsExactly(true, false);
        assertNothingIsLeft();
        assertThat(outcomes().get(6)).isEqualTo("6");
    }

    @Test
    void anUnreachableOwnerIsADefiniteFailure() {
        send(connection, 7, 100, 200);
        assertThat(outcomes()).containsExactly("UNAVAILABLE");
        assertNothingIsLeft();
    }

    @Test
    void aRestartedOwnerDoesNotHandleAResentDelivery() {
        world.callFaults = () -> world.callCount == 2 ? CallFault.RESPONSE_LOST : CallFault.NONE;
        send(connection, 1, 100, 220);
        assertThat(handled).containsExactly(0);
        startOwner(1);

        assertNothingIsLeft();
        assertThat(outcomes()).containsExactly("INDETERMINATE");
        assertThat(handled).containsExactly(0);
    }

    @Test
    void aRestartOfAnIdleOwnerFailsNothing() {
        send(connection, 1, 100, 3_000);
        startOwner(1);
        send(connection, 1, 100, 300);
        assertThat(outcomes()).containsExactly("0", "1");
    }

    @Test
    void aDeliveryOfARelaysPreviousProcessIsNotHandledAfterThoseOfTheNextOne() {
        world.store.getMs = size -> world.store.gets == 1 ? 1_000 : 20;
        send(connection, 1, 100, 200);
        sent.add(world.startRelay()
                .send(
                        new RelayConnection(),
                        1,
                        RelayMessage.of(ByteBuffer.allocate(4).putInt(0, 1))));

        assertNothingIsLeft();
        assertThat(handled).containsExactly(1);
    }

    @Test
    void stoppingFinishesWhatWasSentAndDeletesItsObjects() {
        send(connection, 1, 100, 0);
        CompletableFuture<Void> stopped = world.relay.stop();
        send(new RelayConnection(), 1, 100, 100);

        assertThat(stopped).isCompleted();
        assertThat(outcomes()).containsExactly("0", "UNAVAILABLE");
        assertThat(world.store.objects).isEmpty();
    }

    @Test
    void theSweeperDeletesOnlyOldRelayObjects() {
        IntStream.range(0, 1_500).forEach(i -> world.store.objects.put(ObjectKeys.relayKey(1, 2, i), new byte[0]));
        world.store.objects.put("relay/notes.txt", new byte[0]);
        world.advance(RelaySweeper.MIN_AGE_MS);
        world.store.put(ObjectKeys.relayKey(1, 3, 0), List.of());
        world.advance(100);

        assertThat(new RelaySweeper(world.store, world).sweep()).isCompleted();
        assertThat(world.store.objects).containsOnlyKeys("relay/notes.txt", ObjectKeys.relayKey(1, 3, 0));
    }

    @Test
    void underRandomFaultsEachConnectionHasAPrefixHandledOnceAndInOrder() {
        int successes = 0;
        for (int seed = 0; seed < Integer.getInteger("freshet.relay.seeds", 40); seed++) {
            world = new RelayWorld(seed, 2 << 20);
            handled.clear();
            sent.clear();
            owner = startOwner(1);
            Collection<List<Integer>> byConnection = sendUnderFaults(seed % 2 == 0);
            assertNothingIsLeft();
            List<String> outcomes = outcomes();
            for (List<Integer> numbers : byConnection) {
                List<Integer> own = handled.stream().filter(numbers::contains).toList();
                assertThat(own).as("seed %d", seed).isEqualTo(numbers.subList(0, Math.min(own.size(), numbers.size())));
                for (int number : numbers) {
                    assertThat(outcomes.get(number))
                            .as("seed %d, message %d", seed, number)
                            .isIn("INDETERMINATE", own.contains(number) ? String.valueOf(number) : "UNAVAILABLE");
                    successes += outcomes.get(number).equals(String.valueOf(number)) ? 1 : 0;
                }
            }
        }
        assertThat(successes).isGreaterThan(40 * 100 / 2);
    }

    private Collection<List<Integer>> sendUnderFaults(boolean isStrict) {
        Random random = world.random;
        world.policy = new RelayPolicy(isStrict, 140);
        world.callFaults = () -> random.nextInt(6) > 0 ? CallFault.NONE : CallFault.values()[random.nextInt(6)];
        world.store.putMs = size -> random.nextInt(25) == 0 ? -random.nextInt(1, 900) : random.nextInt(300);
        world.store.getMs = world.store.putMs;
        appendMs = number -> random.nextInt(50) == 0 ? 2_000L : random.nextInt(200);
        Map<RelayConnection, List<Integer>> byConnection = new LinkedHashMap<>();
        RelayConnection[] open = {new RelayConnection(), new RelayConnection(), new RelayConnection()};
        for (int number = 0; number < 100; number++) {
            int client = random.nextInt(open.length);
            if (open[client].isBroken() && random.nextBoolean()) {
                open[client] = new RelayConnection();
            }
            if (random.nextInt(100) == 0) {
                owner = startOwner(1);
            }
            byConnection.computeIfAbsent(open[client], key -> new ArrayList<>()).add(number);
            send(open[client], 1, random.nextInt(5) == 0 ? LARGE : 100, random.nextInt(150));
        }
        return byConnection.values();
    }
}
