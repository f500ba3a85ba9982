// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.fake.StorageFixture;
import io.freshet.storage.fake.TestOwner;
import io.freshet.storage.fake.WholeObjectReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How many trailers the search for aborted transactions reads. */
class AbortedSearchTest extends OneBrokersStorage implements SegmentCheckpoint.Source {
    private static final long NONE_OPEN = Long.MAX_VALUE;
    private static final long UNKNOWN = -1;

    private TestOwner owner;
    private long firstOpenOffset;
    private List<AbortedTransaction> aborted = List.of();

    @BeforeEach
    void openStream() {
        fixture.start();
        fixture.metadata.createStream(1, StorageFixture.BROKER_ID, 1);
        owner = new TestOwner(1, fixture.ledger, fixture.random);
        owner.opened(fixture.sim.await(fixture.storage().open(1, 1, this)));
    }

    @Test
    void readsOneTrailerWithoutTransactions() {
        upload(50, NONE_OPEN);

        assertThat(trailersRead(List.of())).isEqualTo(1);
    }

    @Test
    void stopsWhereAnOpenTransactionCommits() {
        upload(20, 0);
        upload(30, NONE_OPEN);

        assertThat(trailersRead(List.of())).isEqualTo(21);
    }

    @Test
    void ignoresTransactionsThatBeginAfterTheRange() {
        upload(50, 1);

        assertThat(trailersRead(List.of())).isEqualTo(1);
    }

    @Test
    void continuesWhileTheOpenTransactionsAreUnknown() {
        upload(20, UNKNOWN);
        AbortedTransaction transaction = abortFirstTransaction();
        upload(5, UNKNOWN);

        assertThat(trailersRead(List.of(transaction))).isEqualTo(21);
    }

    @Test
    void aTransactionOfMoreSegmentsThanTheCacheHoldsRereadsOnlyTheExcess() {
        upload(1030, 0);
        AbortedTransaction transaction = abortFirstTransaction();

        assertThat(trailersRead(List.of(transaction))).isEqualTo(1031);
        assertThat(trailersRead(List.of(transaction))).isEqualTo(1031 - 1024);
    }

    @Test
    void readsNoTrailerForRecordsInTheTail() {
        upload(20, 0);
        AbortedTransaction transaction = abortFirstTransaction();
        upload(5, NONE_OPEN);

        assertThat(trailersReadFromTail(List.of(transaction))).isZero();
        assertThat(owner.log().abortedTransactions(transaction.lastOffset() + 1, owner.endOffset()))
                .isCompletedWithValue(List.of());
    }

    @Test
    void readsTheTrailersOfAnEarlierOwnershipAlthoughTheTailHasItsRecords() {
        upload(2, 0);
        AbortedTransaction transaction = abortFirstTransaction();
        int leaderEpoch = fixture.metadata.moveStream(1, StorageFixture.BROKER_ID);
        StreamLog reopened = fixture.sim.await(fixture.storage().open(1, leaderEpoch, this));

        assertThat(fixture.sim.await(reopened.abortedTransactions(0, 1))).containsExactly(transaction);
    }

    @Test
    void anEarlierOwnershipDoesNotUseItsIncompleteList() {
        upload(2, 0);
        StreamLog earlier = owner.log();
        int leaderEpoch = fixture.metadata.moveStream(1, StorageFixture.BROKER_ID);
        fixture.sim.await(fixture.storage().open(1, leaderEpoch, this));
        assertThatThrownBy(() -> fixture.sim.await(earlier.abortedTransactions(0, 1)))
                .hasMessageContaining("was deleted or moved");
    }

    @Test
    void readsTheTrailersOfTransactionsThatExceedTheMemoryLimit() {
        upload(1, 0);
        AbortedTransaction transaction = abortFirstTransaction();
        long firstOffset = owner.endOffset();
        owner.append(5000, 0);
        aborted = LongStream.range(firstOffset, firstOffset + 5000)
                .mapToObj(offset -> new AbortedTransaction(8, offset, offset, offset + 1))
                .toList();
        upload(1, NONE_OPEN);

        assertThat(trailersReadFromTail(List.of(transaction))).isEqualTo(2);
    }

    private AbortedTransaction abortFirstTransaction() {
        long marker = owner.endOffset();
        AbortedTransaction transaction = new AbortedTransaction(7, 0, marker, marker + 1);
        aborted = List.of(transaction);
        upload(1, NONE_OPEN);
        aborted = List.of();
        return transaction;
    }

    private void upload(int segments, long openOffset) {
        firstOpenOffset = openOffset;
        for (int i = 0; i < segments; i++) {
            owner.append(1, 10);
            fixture.uploadNow();
        }
    }

    private int trailersRead(List<AbortedTransaction> expected) {
        owner.log().segmentsReplaced(owner.endOffset());
        return trailersReadFromTail(expected);
    }

    private int trailersReadFromTail(List<AbortedTransaction> expected) {
        WholeObjectReader reader = (WholeObjectReader) fixture.reader;
        int before = reader.checkpointReads();
        assertThat(fixture.sim.await(owner.log().abortedTransactions(0, 1))).isEqualTo(expected);
        return reader.checkpointReads() - before;
    }

    @Override
    public SegmentCheckpoint checkpoint() {
        byte[] state = ByteBuffer.allocate(8).putLong(firstOpenOffset).array();
        return new SegmentCheckpoint(owner.endOffset(), List.of(), state, aborted);
    }

    @Override
    public long stableOffset(SegmentCheckpoint checkpoint) {
        return Math.min(
                checkpoint.endOffset(),
                ByteBuffer.wrap(checkpoint.producerState()).getLong());
    }
}
