// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.express.MarkWatch;
import io.freshet.wal.slot.BucketStore;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.FenceSearch;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.SlotProtocol;
import io.freshet.wal.slot.SlotStore;
import io.freshet.wal.slot.StoreWatch;
import io.freshet.wal.slot.WalKey;
import java.util.List;
import java.util.Optional;

/** The S3 WAL: one object store, which is the cluster's unless {@code wal.s3.uri} is set. See wal/design/s3-wal.md. */
record SingleStoreProtocol(WalStores buckets) implements SlotProtocol {
    @Override
    public List<SlotStore> stores(WalKey wal, WalPlacement placement, SerialTasks tasks, LaneRetries retries) {
        return List.of(new BucketStore(buckets.onlyStoreOf(placement), tasks, retries));
    }

    @Override
    public Optional<StoreWatch> watch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        return placement.isMain() ? Optional.empty() : Optional.of(new MarkWatch(parts, buckets, placement, lane));
    }

    @Override
    public Optional<FenceSearch> fenceSearch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        WalKey wal = new WalKey(parts.config().brokerId(), parts.config().brokerEpoch());
        return Optional.of(new SlotFenceSearch(
                wal,
                lane,
                buckets.main(),
                buckets.onlyStoreOf(placement),
                parts.slots().retries()));
    }

    @Override
    public UploadLimits uploadLimits() {
        return UploadLimits.BUCKETS;
    }

    @Override
    public SingleStoreSlots slots(WalState wal, SlotFormat format, LaneRetries retries) {
        return new SingleStoreSlots(wal, buckets, retries);
    }

    @Override
    public EndRule endRule(EndRule.Parts parts, WalState wal) {
        return new WalEnd(parts, buckets.main(), wal, slots(wal, parts.format(), parts.retries()));
    }
}
