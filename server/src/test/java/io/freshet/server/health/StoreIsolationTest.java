// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.server.lifecycle.SteppedTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreIsolationTest implements StoreIsolation.Broker {
    private static final long TIMEOUT_MS = 15_000;

    private final SteppedTime time = new SteppedTime();
    private final List<String> steps = new ArrayList<>();
    private final StoreIsolation isolation = new StoreIsolation(this, TIMEOUT_MS, time, time.scheduler);
    private StoreIsolation.Traffic traffic = StoreIsolation.Traffic.FAILING;
    private boolean canFailOver = true;
    private boolean reaches;
    private boolean anotherReaches = true;
    private boolean canServeWithoutStore;
    private int probes;

    @Test
    void leavesAfterTheTimeoutAndReturnsOnlyWhenTheStoreIsSteady() {
        time.advance(TIMEOUT_MS);
        assertThat(steps).isEmpty();
        time.advance(1_000);
        assertThat(steps).containsExactly("leave");
        assertThat(isolation.hasLeft()).isTrue();

        flap();
        assertThat(steps).containsExactly("leave");

        reaches = true;
        time.advance(10 * TIMEOUT_MS);
        assertThat(steps).containsExactly("leave", "rejoin");
    }

    @Test
    void nothingMovesWhenNobodyReachesTheStoreOrOthersRecoverSlightlyEarlier() {
        anotherReaches = false;
        time.advance(10 * TIMEOUT_MS);
        anotherReaches = true;
        time.advance(TIMEOUT_MS - 1_000);
        reaches = true;
        time.advance(10 * TIMEOUT_MS);

        assertThat(steps).isEmpty();
    }

    @Test
    void aBrokerThatCanServeWithoutTheStoreReturnsWhenTheOthersLoseItToo() {
        canServeWithoutStore = true;
        time.advance(10 * TIMEOUT_MS);
        assertThat(steps).containsExactly("leave");

        anotherReaches = false;
        time.advance(2 * TIMEOUT_MS);

        assertThat(steps).containsExactly("leave", "rejoin");
    }

    @Test
    void shortInterruptionsDoNotAddUp() {
        flap();

        assertThat(steps).isEmpty();
    }

    @Test
    void oneFailedRequestOfAnIdleBrokerIsFollowedUp() {
        time.advance(1_000);
        traffic = StoreIsolation.Traffic.IDLE;
        time.advance(TIMEOUT_MS);

        assertThat(steps).containsExactly("leave");
    }

    @Test
    void aBrokerWithoutTroubleSendsNoProbes() {
        traffic = StoreIsolation.Traffic.IDLE;
        time.advance(2 * TIMEOUT_MS);
        traffic = StoreIsolation.Traffic.PROGRESSING;
        time.advance(2 * TIMEOUT_MS);

        assertThat(probes).isZero();
    }

    @Test
    void aBrokerThatCannotFailOverKeepsItsPartitions() {
        canFailOver = false;
        time.advance(10 * TIMEOUT_MS);

        assertThat(steps).isEmpty();
    }

    private void flap() {
        for (int i = 0; i < 10; i++) {
            reaches = i % 2 == 0;
            time.advance(TIMEOUT_MS - 1_000);
        }
    }

    @Override
    public StoreIsolation.Traffic traffic() {
        return traffic;
    }

    @Override
    public boolean canFailOver() {
        return canFailOver;
    }

    @Override
    public CompletableFuture<Boolean> reachesStore() {
        probes++;
        return CompletableFuture.completedFuture(reaches);
    }

    @Override
    public CompletableFuture<Boolean> anotherReachesStore() {
        return CompletableFuture.completedFuture(anotherReaches);
    }

    @Override
    public CompletableFuture<Boolean> sharesOutage() {
        return CompletableFuture.completedFuture(canServeWithoutStore && !anotherReaches);
    }

    @Override
    public void leave() {
        steps.add("leave");
    }

    @Override
    public void rejoin() {
        steps.add("rejoin");
    }
}
