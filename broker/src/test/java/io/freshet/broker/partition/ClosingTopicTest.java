// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.fake.ScriptedStream;
import io.freshet.metadata.record.UndoRecord;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.junit.jupiter.api.Test;

class ClosingTopicTest {
    @Test
    void aProducerIsBlockedOnceItsRecordsAreRejected() {
        PartitionFixture fixture = new PartitionFixture();
        UndoState state = UndoState.NONE.with(
                (UndoRecord) UndoCodec.put(new Closing(PartitionFixture.ID.topicId(), Uuid.ZERO_UUID))
                        .message());
        UndoAccess none = UndoAccess.NONE;
        fixture.context
                .rules()
                .useUndo(new UndoAccess(
                        () -> state, none.defaults(), none.keep(), none.allowsDeferredTrims(), none.moveStart()));
        Partition partition = fixture.open(new ScriptedStream(3));
        assertThat(partition.blockedProducers()).isEmpty();

        assertThatThrownBy(() -> PartitionFixture.append(partition, PartitionFixture.idempotent(7, 0, 0, 1)))
                .isInstanceOf(NotLeaderOrFollowerException.class);

        assertThat(partition.blockedProducers()).containsExactly(7L);
    }
}
