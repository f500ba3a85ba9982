// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.rpc.WireReader;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The keys and the format of the schema registry's log in the bucket: magic (8), version (4), one commit, CRC32C of all that (4). */
public final class RegistryObjects {
    public static final String PREFIX = ObjectKeys.REGISTRY_PREFIX + "log/";

    /** No valid object is larger. */
    private static final int MAX_BYTES = 8 << 20;

    /** What an operator does about a missing or corrupt object. */
    public static final String REMEDY =
            "restore the object from a backup or an earlier version of the bucket (docs/operations/restore.md)";

    private static final Pattern KEY = Pattern.compile(PREFIX + "[0-7][0-9a-f]{15}");
    private static final long MAGIC = 0x4652_5348_5452_4547L; // FRSHTREG
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private RegistryObjects() {}

    public static String key(long revision) {
        return PREFIX + HexFormat.of().toHexDigits(revision);
    }

    /** The revision in a key; −1 if it is not a key of the log. */
    public static long revision(String key) {
        return KEY.matcher(key).matches() ? HexFormat.fromHexDigitsToLong(key, PREFIX.length(), key.length()) : -1;
    }

    public static ByteBuffer encode(RegistryCommit commit) {
        ByteBuffer body = commit.encode();
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + body.remaining() + Integer.BYTES);
        out.putLong(MAGIC).putInt(VERSION).put(body);
        return out.putInt(crc(out.slice(0, out.position()))).flip();
    }

    /** Throws CORRUPT if no valid object has that size. */
    public static int checkedSize(long revision, long sizeBytes) {
        if (sizeBytes < HEADER_BYTES + Integer.BYTES || sizeBytes > MAX_BYTES) {
            throw corrupt(revision, "has an impossible size of " + sizeBytes + " bytes");
        }
        return (int) sizeBytes;
    }

    /**
     * @param bytes the whole object, whose size has passed {@link #checkedSize}
     * @throws FreshetException CORRUPT if it is not the object of {@code revision}; INVALID if it has a newer format
     */
    public static RegistryCommit decode(long revision, ByteBuffer bytes) {
        int crcAt = bytes.limit() - Integer.BYTES;
        if (bytes.getLong(0) != MAGIC || bytes.getInt(crcAt) != crc(bytes.slice(0, crcAt))) {
            throw corrupt(revision, "fails its checksum");
        }
        if (bytes.getInt(Long.BYTES) != VERSION) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The schema registry object " + key(revision) + " has format version " + bytes.getInt(Long.BYTES)
                            + ", but this node supports version " + VERSION + "; upgrade this node");
        }
        RegistryCommit commit;
        try {
            WireReader in = new WireReader("a commit", (short) 0, bytes.slice(HEADER_BYTES, crcAt - HEADER_BYTES));
            commit = RegistryCommit.read(in);
            in.requireEnd();
        } catch (FreshetException e) {
            throw corrupt(revision, "cannot be parsed (" + e.getMessage() + ")");
        }
        if (commit.revision() != revision) {
            throw corrupt(revision, "contains revision " + commit.revision());
        }
        return commit;
    }

    /** The error for an object that is not usable, with the remedy. */
    public static FreshetException corrupt(long revision, String problem) {
        return new FreshetException(
                ErrorKind.CORRUPT, "The schema registry object " + key(revision) + " " + problem + "; " + REMEDY);
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
