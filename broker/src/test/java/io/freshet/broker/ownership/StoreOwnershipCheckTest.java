// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.ownership.StoreOwnershipCheck.Claimant;
import io.freshet.broker.ownership.StoreOwnershipCheck.StoreState;
import io.freshet.broker.ownership.StoreOwnershipCheck.Verdict;
import io.freshet.common.stream.StoreMark;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreOwnershipCheckTest {
    private static final Optional<String> NOBODY = Optional.empty();

    private static final StoreMark STORE = new StoreMark(new UUID(1, 1), 0);
    private static final StoreMark OTHER = new StoreMark(new UUID(2, 2), 0);

    /** Owner, what the directory remembers, live objects that were looked up, missing ones, strangers, whether the brokers have a store. */
    @ParameterizedTest
    @CsvSource({
        // the usual start
        "us,   us,   3, 0, false, true,  OURS",
        "us,   '',   0, 0, false, false, OURS",
        // a cluster ID that was used before
        "us,   '',   0, 0, true,  false, PREDECESSORS",
        // the first start after an upgrade, and the first of all
        "'',   '',   3, 0, false, false, UNCLAIMED",
        "'',   '',   0, 0, false, false, UNCLAIMED",
        // the owner object was deleted, but the cluster's objects remain
        "'',   us,   3, 0, false, true,  UNCLAIMED",
        // another cluster's, whatever else fits
        "them, '',   3, 0, false, false, ANOTHERS",
        "them, us,   0, 0, false, true,  ANOTHERS",
        "them, '',   3, 3, true,  false, ANOTHERS",
        // not mounted, another bucket, an older copy
        "'',   us,   3, 3, false, true,  BEHIND",
        "us,   us,   3, 1, false, true,  BEHIND",
        "them, them, 3, 1, false, false, BEHIND",
        // metadata that were rebuilt from the store
        "them, them, 3, 0, false, false, INHERITED",
        "them, them, 0, 0, false, false, INHERITED",
        // only the store's content identifies its owner
        "'',   '',   0, 0, true,  false, STRANGERS",
        "'',   us,   0, 0, true,  true,  STRANGERS",
        // not mounted, before the cluster committed an object
        "'',   us,   0, 0, false, true,  EMPTIED",
        "'',   '',   0, 0, false, true,  EMPTIED"
    })
    void judges(
            String owner,
            String remembered,
            int liveObjects,
            int missing,
            boolean hasStrangers,
            boolean isStoreKnown,
            Verdict expected) {
        Claimant cluster = new Claimant(
                "us", named(remembered), liveObjects, isStoreKnown ? Optional.of(STORE) : Optional.empty());
        List<Long> missingObjects = List.of(7L, 8L, 9L).subList(0, missing);
        Optional<StoreMark> mark = named(owner).map(id -> STORE);
        assertThat(StoreOwnershipCheck.evaluate(
                        cluster, new StoreState(named(owner), mark, missingObjects, hasStrangers)))
                .isEqualTo(expected);
    }

    @Test
    void aSecondStoreOfTheSameClusterIsUsedOnlyWithConfirmation() {
        Claimant cluster = new Claimant("us", named("us"), 0, Optional.of(STORE));
        assertThat(judged(cluster, OTHER)).isEqualTo(Verdict.SECOND);
        assertThat(judged(cluster, new StoreMark(OTHER.storeId(), 5))).isEqualTo(Verdict.OURS);
        Claimant moved = new Claimant("us", named("us"), 0, Optional.of(new StoreMark(OTHER.storeId(), 5)));
        assertThat(judged(moved, STORE)).isEqualTo(Verdict.SECOND);
    }

    private static Verdict judged(Claimant cluster, StoreMark found) {
        return StoreOwnershipCheck.evaluate(cluster, new StoreState(named("us"), Optional.of(found), List.of(), false));
    }

    private static Optional<String> named(String id) {
        return id.isEmpty() ? NOBODY : Optional.of(id);
    }

    @Test
    void onlyAStoreThatFitsMayBeWritten() {
        assertThat(List.of(Verdict.values()).stream().filter(Verdict::mayWrite))
                .containsExactly(Verdict.OURS, Verdict.UNCLAIMED, Verdict.INHERITED);
    }
}
