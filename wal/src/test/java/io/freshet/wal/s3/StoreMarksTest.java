// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.express.StoreMarks;
import io.freshet.wal.express.WalStoreOwner;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may use a WAL store in which a cluster has written a slot. All claimants have the same cluster ID. */
class StoreMarksTest {
    private static final String URI = ExpressCluster.URIS.get(0);

    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime.Host host = cluster.runtime.host();
    private final SimBucket bucket = cluster.stores.get(0);
    private final ObjectStore store = bucket.client(host);
    private final WalStoreOwner owner = owner(1, cluster.quorum::states);
    private final WalStoreOwner successor = owner(2, List::of);
    private String mark = "";

    private static WalStoreOwner owner(int storeId, Supplier<List<WalState>> wals) {
        return new WalStoreOwner("cluster", new UUID(storeId, storeId), wals);
    }

    private String claim(WalStoreOwner claimant) {
        return cluster.runtime.await(StoreMarks.claim(store, URI, claimant, host.randomness()));
    }

    private boolean isOwnedBy(WalStoreOwner claimant) {
        return cluster.runtime.await(StoreMarks.isOwnedBy(store, claimant));
    }

    private void assertSuccessorIsRejected(String reason) {
        int puts = bucket.requests("create") + bucket.requests("put");
        assertThatThrownBy(() -> claim(successor)).hasMessageContaining(reason);
        assertThat(bucket.requests("create") + bucket.requests("put")).isEqualTo(puts);
        assertThat(isOwnedBy(successor)).isFalse();
    }

    @BeforeEach
    void writeASlot() {
        S3Wal wal = cluster.runtime.await(cluster.start(List.of(URI)));
        SimEntry entry = new SimEntry(1, 1, 0, "record");
        wal.append(entry);
        cluster.runtime.await(entry.lsn);
        cluster.runtime.await(wal.shutdown());
        mark = cluster.wal().placement().stores().get(0).mark();
    }

    @Test
    void theStoreIsBoundToTheObjectStore() {
        assertSuccessorIsRejected("the WALs of another cluster");
        WalStoreOwner rebuilt = owner(1, List::of);
        assertThat(claim(rebuilt)).isEqualTo(mark);
        assertThat(isOwnedBy(rebuilt)).isTrue();
    }

    @Test
    void aStoreWithoutAnOwnerObjectIsBoundByTheClusterThatKnowsItsMark() {
        bucket.remove(ObjectKeys.WAL_STORE_OWNER);
        assertSuccessorIsRejected("WALs that this cluster does not know");
        assertThat(isOwnedBy(owner)).isTrue();
        assertThat(claim(owner)).isEqualTo(mark);
        assertSuccessorIsRejected("the WALs of another cluster");
    }

    @Test
    void slotsWithoutAMarkStayWithTheirCluster() {
        bucket.remove(ObjectKeys.WAL_STORE_OWNER);
        bucket.remove(ObjectKeys.WAL_STORE_MARK);
        assertSuccessorIsRejected("WALs that this cluster does not know");
        assertThat(claim(owner)).isNotEqualTo(mark);
    }

    @Test
    void aStoreThatNeverRespondedIsNotAdoptedWithItsSlots() {
        bucket.remove(ObjectKeys.WAL_STORE_OWNER);
        bucket.remove(ObjectKeys.WAL_STORE_MARK);
        ExpressCluster next = new ExpressCluster();
        next.stores.get(0).network = ExpressCluster.DOWN;
        next.open();
        assertThatThrownBy(() -> claim(owner(2, next.quorum::states)))
                .hasMessageContaining("WALs that this cluster does not know");
    }

    @Test
    void anEmptiedStoreBelongsToTheFirstClaimant() {
        cluster.empty(0);
        claim(successor);
        assertThatThrownBy(() -> claim(owner)).hasMessageContaining("the WALs of another cluster");
        assertThat(isOwnedBy(owner)).isFalse();
    }

    @Test
    void theStoreFollowsItsClusterToANewObjectStore() {
        assertThat(claim(owner(3, cluster.quorum::states))).isEqualTo(mark);
        assertThat(isOwnedBy(owner(3, List::of))).isTrue();
    }
}
