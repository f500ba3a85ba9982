// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.LiveObject;
import io.freshet.common.stream.StreamSegment;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hours of uploads with the default shape. Segments have their real sizes but no bytes. */
class CompactionPlannerTest {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long UPLOAD_BYTES = 64 * MIB;

    private final Random random = new Random(1);

    @ParameterizedTest(name = "{0} partitions")
    @CsvSource({"1, 500, 0", "4, 500, 1", "64, 1000, 2", "1000, 2200, 2", "5000, 200, 1"})
    @Tag("slow")
    @Tag("storage")
    void smallSegmentsLevelOffAndBytesAreRewrittenOncePerLevel(int partitions, int uploads, int maxRewrites) {
        PlannedBroker broker = new PlannedBroker(partitions);
        long mean = UPLOAD_BYTES / partitions;

        for (int i = 1; i <= uploads; i++) {
            broker.upload(stream -> mean * 3 / 4 + random.nextLong(mean / 2));
            if (i % 16 == 0) {
                broker.compact();
                assertThat(broker.planner.counts().backlogSegments()).isZero();
                assertThat(broker.planner.counts().smallSegments()).isLessThanOrEqualTo(partitions * (32 + 64L));
            }
        }

        assertThat(broker.budget.writeAmplification()).isLessThanOrEqualTo(maxRewrites);
        assertThat(broker.segmentCount()).isLessThan(partitions * (48 + 64L) + uploads * 2L);
        assertThat(broker.storedBytes()).isEqualTo(broker.liveBytes());
        broker.assertManifestsAreContiguous();
    }

    @Test
    @Tag("slow")
    @Tag("storage")
    void unevenAndBurstyPartitionsLeaveFewSegmentsAndLittleDeadSpace() {
        PlannedBroker broker = new PlannedBroker(200);

        for (int i = 1; i <= 6000; i++) {
            boolean isBurst = i % 1000 < 100;
            broker.upload(stream -> {
                long mean = (isBurst && stream % 10 == 0 ? 400 * MIB : 8 * MIB) / (stream + 20);
                return stream > 150 && random.nextInt(20) > 0 ? 0 : 1 + random.nextLong(2 * mean);
            });
            if (i % 16 == 0) {
                broker.compact();
            }
            if (i % 960 == 0) {
                broker.reclaim();
            }
        }
        broker.reclaim();

        assertThat(broker.segmentCount()).isLessThan(200 * 96 + broker.liveBytes() / (48 * MIB));
        assertThat(broker.storedBytes()).isLessThan(broker.liveBytes() * 11 / 10);
        assertThat(broker.budget.writeAmplification()).isLessThan(2.5);
        broker.assertManifestsAreContiguous();
    }

    @Test
    void anInheritedBacklogShrinksAndEachUploadIsReadByOnePass() {
        PlannedBroker broker = new PlannedBroker(100);
        for (int i = 0; i < 1000; i++) {
            broker.upload(stream -> stream % 2 == 0 || random.nextBoolean() ? 16 * KIB : 0);
        }
        broker.restart();
        assertThat(broker.planner.counts().backlogSegments()).isGreaterThan(60_000);

        List<Rewrite> rewrites = broker.compact();

        assertThat(broker.planner.counts().backlogSegments()).isZero();
        assertThat(broker.segmentCount()).isLessThan(100 * 20);
        long opened = rewrites.stream()
                .mapToLong(rewrite -> rewrite.inputObjects().size())
                .sum();
        assertThat(opened).as("two outputs for each pass").isLessThanOrEqualTo(2 * 1000);
    }

    @Test
    void aRoundReadsOnlyNewSegments() {
        PlannedBroker broker = new PlannedBroker(10);
        for (int i = 0; i < 3000; i++) {
            broker.upload(stream -> stream == 0 ? UPLOAD_BYTES : 0);
        }
        broker.compact();
        int reads = broker.metadata.manifestReads();

        broker.compact();
        broker.reclaim();
        assertThat(broker.metadata.manifestReads()).isEqualTo(reads);

        broker.upload(stream -> stream == 0 ? UPLOAD_BYTES : 0);
        broker.compact();
        assertThat(broker.metadata.manifestReads()).isEqualTo(reads + 1);
    }

    @Test
    void aLeaderChangeDoesNotMergeLevelOneEarly() {
        PlannedBroker broker = new PlannedBroker(10);
        for (int i = 1; i <= 32 * 40; i++) {
            broker.upload(stream -> 64 * KIB);
            if (i % 32 == 0) {
                broker.compact();
            }
        }

        broker.restart();

        assertThat(broker.compact()).isEmpty();
        assertThat(broker.segmentCount()).isEqualTo(10 * 40);
    }

    @Test
    void frequentLeaderChangesDoNotKeepOldRecordsInNewSegments() {
        PlannedBroker broker = new PlannedBroker(1);
        broker.maxSpanMs = 100 * PlannedBroker.UPLOAD_INTERVAL_MS;

        for (int i = 1; i <= 1000; i++) {
            broker.upload(stream -> 100);
            if (i % 40 == 0) {
                broker.restart();
                broker.compact();
            }
        }

        assertThat(broker.manifest(0))
                .hasSizeLessThan(40)
                .allSatisfy(segment -> assertThat(segment.maxTimestampMs() - segment.minTimestampMs())
                        .isLessThanOrEqualTo(2 * broker.maxSpanMs));
    }

    @Test
    void mergesDoNotExtendRetentionBySize() {
        PlannedBroker broker = new PlannedBroker(2);
        broker.maxSegmentBytes = MIB;

        for (int i = 0; i < 200; i++) {
            broker.upload(stream -> 100 * KIB);
            broker.compact();
        }

        assertThat(broker.manifest(0)).hasSizeLessThan(60).allMatch(segment -> segment.sizeBytes() <= MIB);
        assertThat(broker.planner.counts().backlogSegments()).isZero();
    }

    @Test
    void reclaimingCopiesASegmentThatCannotBeMergedOnlyOnce() {
        PlannedBroker broker = new PlannedBroker(2);
        broker.maxSpanMs = 1;
        for (int i = 0; i < 7; i++) {
            broker.upload(stream -> stream == 0 ? KIB : 4 * KIB);
        }
        broker.upload(stream -> stream == 0 ? 64 * MIB : 0);
        broker.compact();
        broker.replace(new Rewrite(List.of(new SegmentGroup(broker.manifest(1)))));
        broker.refresh();

        List<Rewrite> rewrites = broker.reclaim();

        assertThat(rewrites.stream().mapToLong(Rewrite::sizeBytes).sum()).isEqualTo(7 * KIB);
        assertThat(broker.storedBytes()).isEqualTo(broker.liveBytes());
    }

    @Test
    void segmentsThatLogCompactionReplacedAreCountedAgain() {
        PlannedBroker broker = new PlannedBroker(1);
        for (int i = 0; i < 31; i++) {
            broker.upload(stream -> KIB);
        }
        broker.compact();
        broker.upload(stream -> KIB);
        broker.replace(new Rewrite(List.of(new SegmentGroup(broker.manifest(0)))));

        assertThat(broker.compact()).isEmpty();
        for (int i = 0; i < 31; i++) {
            broker.upload(stream -> KIB);
        }

        broker.compact(); // finds that its counts are stale
        broker.compact();

        assertThat(broker.manifest(0)).hasSize(1);
    }

    @Test
    void aCleaningThatBeginsBetweenRoundsExcludesOnlyItsStream() {
        PlannedBroker broker = new PlannedBroker(2);
        for (int i = 0; i < 200; i++) {
            broker.upload(stream -> KIB);
        }
        broker.refresh();
        broker.cleanedStreamId = 0;

        CompactionPlanner.Job job = broker.planner.next().orElseThrow();
        assertThat(job.rewrite().groups()).extracting(SegmentGroup::streamId).containsExactly(1L);
        broker.replace(job.rewrite());
        broker.planner.committed(job, Set.of());
        broker.compact();
        assertThat(broker.manifest(0)).hasSize(200);
        assertThat(broker.manifest(1)).hasSizeLessThan(32);

        broker.cleanedStreamId = -1;
        broker.compact();
        assertThat(broker.manifest(0)).hasSizeLessThan(32);
    }

    @Test
    void segmentsThatAreTooFarApartAreCopiedOnlyOnce() {
        PlannedBroker broker = new PlannedBroker(2);
        broker.maxSpanMs = PlannedBroker.UPLOAD_INTERVAL_MS / 2;

        for (int i = 1; i <= 320; i++) {
            broker.upload(stream -> KIB);
            broker.compact();
        }

        assertThat(broker.budget.writeAmplification()).isLessThanOrEqualTo(1);
    }

    @Test
    void trimmedSegmentsAreNotCounted() {
        PlannedBroker broker = new PlannedBroker(3);

        for (int i = 1; i <= 200; i++) {
            broker.upload(stream -> KIB);
            for (int stream = 0; stream < 3 && i > 10; stream++) {
                List<StreamSegment> manifest = broker.manifest(stream);
                broker.metadata.trimStream(stream, 1, manifest.get(0).endOffset());
            }
            assertThat(broker.compact()).isEmpty();
        }

        assertThat(broker.planner.counts().smallSegments()).isEqualTo(3 * 10);
    }

    @Test
    void aDormantPartitionDoesNotKeepAnUploadAlive() {
        PlannedBroker broker = new PlannedBroker(3);
        broker.upload(stream -> KIB);
        for (int i = 0; i < 31; i++) {
            broker.upload(stream -> stream == 0 ? MIB : 0);
        }

        broker.compact();

        assertThat(broker.metadata.objects(-1, 100))
                .extracting(LiveObject::liveSegments)
                .containsExactly(1, 2);
    }

    @Test
    void jobsInFlightHaveDifferentStreamsAndRejectedOnesWaitForTheNextRound() {
        PlannedBroker broker = new PlannedBroker(2);
        for (int i = 0; i < 200; i++) {
            broker.upload(stream -> 512 * KIB);
        }
        broker.refresh();

        CompactionPlanner.Job first = broker.planner.next().orElseThrow();
        CompactionPlanner.Job second = broker.planner.next().orElseThrow();

        assertThat(broker.planner.next()).isEmpty();
        assertThat(first.rewrite().groups()).extracting(SegmentGroup::streamId).containsExactly(0L);
        assertThat(second.rewrite().groups()).extracting(SegmentGroup::streamId).containsExactly(1L);
        broker.planner.committed(first, Set.of(0L));
        broker.planner.abandoned(second);
        assertThat(broker.planner.next()).isEmpty();
        assertThat(broker.compact()).isNotEmpty();
    }
}
