// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.compact;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;

/**
 * Limits of one broker's compaction. Change single values of {@link #defaults()} with the {@code with…} methods.
 *
 * @param periodMs pause between two rounds, with jitter (30 000)
 * @param bytesPerSecond upper bound of the bytes read, or {@link #AUTOMATIC} (the default)
 * @param memoryBytes bound on the inputs, their indexes and the output in memory, including what the store holds of the output
 *     (64 MiB). Below 48 MiB, what the store holds may exceed it
 * @param maxWriteAmplification bytes rewritten per byte that arrived, over time (5)
 * @param shape sizes of the segments and objects that are written
 */
public record CompactionConfig(
        long periodMs, long bytesPerSecond, long memoryBytes, double maxWriteAmplification, Shape shape) {
    /** The throughput limit follows the broker's write throughput. */
    public static final long AUTOMATIC = -1;

    private static final long MIB = 1 << 20;

    public CompactionConfig {
        atLeast("periodMs", periodMs, 1);
        atLeast("bytesPerSecond", bytesPerSecond == AUTOMATIC ? 1 : bytesPerSecond, 1);
        atLeast("memoryBytes", memoryBytes, 64 << 10);
        if (!(maxWriteAmplification > 0)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Compaction setting maxWriteAmplification is " + maxWriteAmplification
                            + "; it must be greater than 0");
        }
    }

    /** The values named in the record's description. */
    public static CompactionConfig defaults() {
        return new CompactionConfig(30_000, AUTOMATIC, 64 * MIB, 5, Shape.defaults());
    }

    /** The same with other objects. */
    public CompactionConfig withShape(Shape newShape) {
        return new CompactionConfig(periodMs, bytesPerSecond, memoryBytes, maxWriteAmplification, newShape);
    }

    /** The same with another pace. */
    public CompactionConfig withPace(long newPeriodMs, long newBytesPerSecond) {
        return new CompactionConfig(newPeriodMs, newBytesPerSecond, memoryBytes, maxWriteAmplification, shape);
    }

    /** The same with another bound on memory. */
    public CompactionConfig withMemoryBytes(long newMemoryBytes) {
        return new CompactionConfig(periodMs, bytesPerSecond, newMemoryBytes, maxWriteAmplification, shape);
    }

    /** The same with another bound on rewriting. */
    public CompactionConfig withMaxWriteAmplification(double newMaxWriteAmplification) {
        return new CompactionConfig(periodMs, bytesPerSecond, memoryBytes, newMaxWriteAmplification, shape);
    }

    private static void atLeast(String name, long value, long min) {
        if (value < min) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Compaction setting " + name + " is " + value + "; it must be at least " + min);
        }
    }

    /**
     * Sizes of segments and objects.
     *
     * @param largeBytes a segment of this size is not merged any more (48 MiB)
     * @param ownObjectBytes a merged segment of this size gets an object of its own, as in an upload (16 MiB)
     * @param bundleBytes smaller segments share an object until it has this size (128 MiB)
     * @param maxSegmentBytes the maximum size of a merged segment (256 MiB)
     * @param fanIn the number of uploads after which their segments are merged (32)
     * @param blockTargetBytes size of a data block (1 MiB)
     */
    public record Shape(
            long largeBytes,
            long ownObjectBytes,
            long bundleBytes,
            long maxSegmentBytes,
            int fanIn,
            int blockTargetBytes) {
        public Shape {
            atLeast("ownObjectBytes", ownObjectBytes, 1);
            atLeast("largeBytes", largeBytes, ownObjectBytes);
            atLeast("bundleBytes", bundleBytes, ownObjectBytes);
            atLeast("maxSegmentBytes", maxSegmentBytes, 2 * largeBytes);
            atLeast("fanIn", fanIn, 2);
            atLeast("blockTargetBytes", blockTargetBytes, 4096);
        }

        /** The values named in the record's description. */
        public static Shape defaults() {
            return new Shape(48 * MIB, 16 * MIB, 128 * MIB, 256 * MIB, 32, (int) MIB);
        }

        /** All sizes divided by {@code divisor}, for small stores. */
        public Shape dividedBy(int divisor, int newBlockTargetBytes) {
            return new Shape(
                    largeBytes / divisor,
                    ownObjectBytes / divisor,
                    bundleBytes / divisor,
                    maxSegmentBytes / divisor,
                    fanIn,
                    newBlockTargetBytes);
        }

        public Shape withFanIn(int newFanIn) {
            return new Shape(largeBytes, ownObjectBytes, bundleBytes, maxSegmentBytes, newFanIn, blockTargetBytes);
        }

        /**
         * The number of a stream's segments at which a level is merged. A merge of level 0 shares its read window among all inputs, so
         * more of them would mean smaller requests. Later levels have fewer streams in each object.
         */
        int fanIn(int level) {
            return level == 0 ? fanIn : 2 * fanIn;
        }

        /** The maximum number of segments that become one. */
        int maxInputs(int level) {
            return 2 * fanIn(level);
        }
    }
}
