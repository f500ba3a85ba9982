// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static io.freshet.broker.partition.PartitionFixture.append;
import static io.freshet.broker.partition.PartitionFixture.idempotent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.ScriptedStream;
import io.freshet.metadata.record.UndoRecord;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry.Lineage;
import io.freshet.metadata.undo.UndoState;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Producer 7 wrote the sequences 0 to 2 in epoch 1 before the topic was deleted. */
class UndeletedProducersTest {
    private final PartitionFixture fixture = new PartitionFixture();
    private ScriptedStream stream = new ScriptedStream(3);
    private Partition partition = fixture.open(stream);

    @BeforeEach
    void undelete() {
        for (int sequence = 0; sequence < 3; sequence++) {
            append(partition, idempotent(7, 1, sequence, 1));
        }
        Lineage lineage = new Lineage(PartitionFixture.ID.topicId(), "t", List.of(), List.of(3L));
        UndoState state =
                UndoState.NONE.with((UndoRecord) UndoCodec.put(lineage).message());
        UndoAccess none = UndoAccess.NONE;
        fixture.context
                .rules()
                .useUndo(new UndoAccess(
                        () -> state, none.defaults(), none.keep(), none.allowsDeferredTrims(), none.moveStart()));
        reopen();
    }

    @Test
    void onlyTheFirstBatchMaySkipSequences() {
        assertThat(partition.knowsProducer(7)).isFalse();
        assertThat(append(partition, idempotent(7, 1, 10, 1)).baseOffset()).isEqualTo(3);
        reopen();
        assertThatThrownBy(() -> append(partition, idempotent(7, 1, 12, 1)))
                .isInstanceOf(OutOfOrderSequenceException.class);
    }

    @Test
    void aRetryIsADuplicateButARestartedSequenceIsNot() {
        assertThat(append(partition, idempotent(7, 1, 2, 1)).duplicate()).isTrue();
        for (int sequence = 0; sequence < 3; sequence++) {
            for (int attempt = 0; attempt < 2; attempt++) {
                MemoryRecords later = MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        7,
                        (short) 1,
                        sequence,
                        new SimpleRecord(PartitionFixture.NOW_MS + 1, new byte[1]));
                assertThat(append(partition, later).baseOffset()).isEqualTo(3L + sequence);
            }
        }
    }

    @Test
    void aFencedProducerStaysFenced() {
        assertThatThrownBy(() -> append(partition, idempotent(7, 0, 3, 1)))
                .isInstanceOf(InvalidProducerEpochException.class);
        assertThat(append(partition, idempotent(7, 2, 9, 1)).baseOffset()).isEqualTo(3);
    }

    private void reopen() {
        stream.durable(stream.waiting());
        stream = stream.reopened(stream.leaderEpoch() + 1, partition.checkpoint());
        partition = fixture.open(stream);
    }
}
