// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * The epoch in the name of a WAL. The S3 WAL of a registration has the broker epoch itself. Its replicated or express WAL has the broker epoch
 * with bit 52 set, so that both WALs of a registration have their own keys, seals and rows. The result is still exact in JSON.
 */
public final class WalEpochs {
    /** A restore of the quorum skips this many offsets of the metadata log, and thus as many broker epochs. */
    public static final long SKIPPED_BY_RESTORE = 1L << 32;

    private static final long EXPRESS = 1L << 52;

    private WalEpochs() {}

    /** The epoch of the express WAL of a registration. */
    public static long express(long brokerEpoch) {
        return brokerEpoch | EXPRESS;
    }

    public static boolean isExpress(long walEpoch) {
        return walEpoch > 0 && (walEpoch & EXPRESS) != 0;
    }

    /** The broker epoch of the registration that owns the WAL. */
    public static long registration(long walEpoch) {
        return isExpress(walEpoch) ? walEpoch & ~EXPRESS : walEpoch;
    }

    /** {@code s3} or {@code express}. */
    public static String lane(long walEpoch) {
        return isExpress(walEpoch) ? "express" : "s3";
    }

    /** For messages where the placement is not known. Otherwise, {@link WalPlacement#describe} is exact. */
    public static String describe(int brokerId, long walEpoch) {
        return (isExpress(walEpoch) ? "replicated or express" : "S3") + " WAL of broker " + brokerId + " epoch "
                + registration(walEpoch);
    }
}
