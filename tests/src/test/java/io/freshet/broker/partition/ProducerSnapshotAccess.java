// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/** Lets the fuzzer write and read the producer state of a segment. */
public final class ProducerSnapshotAccess {
    private ProducerSnapshotAccess() {}

    public static byte[] sample(long cleanedEndOffset) {
        List<ProducerStateEntry> producers = new ArrayList<>(List.of(ProducerSnapshots.fillersEntry(1)));
        for (int id = 1; id <= 2; id++) {
            ProducerAppendInfo appends = new ProducerAppendInfo(
                    new TopicPartition("t", 0),
                    id,
                    new ProducerStateEntry(id, (short) 1, 0, 5, OptionalLong.empty()),
                    AppendOrigin.REPLICATION,
                    null);
            appends.appendDataBatch((short) 1, 0, 0, 5, new LogOffsetMetadata(id), id, id == 1);
            producers.add(appends.toEntry());
        }
        return ProducerSnapshots.write(producers, cleanedEndOffset);
    }

    public static void load(byte[] snapshot) {
        ProducerSnapshots.fillersEndOffset(snapshot);
        ProducerSnapshots.cleanedEndOffset(snapshot);
        new ProducerStates(new TopicPartition("t", 0), new ProducerStateManagerConfig(1, false), Clock.system())
                .load(snapshot);
    }
}
