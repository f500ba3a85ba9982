// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The changes that create one revision of the schema registry. The bucket, the command and the metadata record share its encoding.
 *
 * @param parentChecksum the {@link #checksum} of the previous revision, or 0; it distinguishes histories
 */
public record RegistryCommit(long revision, int parentChecksum, List<Change> changes) {
    /** With their lengths, the changes still fit into one batch of the metadata log. */
    public static final int MAX_CHANGES = 400_000;

    public RegistryCommit {
        changes = List.copyOf(changes);
    }

    public static RegistryCommit read(WireReader in) {
        return new RegistryCommit(
                in.readLong(),
                in.readInt(),
                in.readList(from -> new Change(from.readString(), from.readNullableString())));
    }

    public void write(WireWriter out) {
        out.writeLong(revision);
        out.writeInt(parentChecksum);
        out.writeList(changes, (to, change) -> {
            to.writeString(change.key());
            to.writeString(change.value());
        });
    }

    public ByteBuffer encode() {
        WireWriter out = new WireWriter((short) 0);
        write(out);
        return out.written();
    }

    /** The CRC32C of the encoding. */
    public int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(encode());
        return (int) crc.getValue();
    }

    /** @throws FreshetException INVALID if the changes exceed a limit, or UTF-8 cannot represent them */
    public static void validate(List<Change> changes) {
        long totalBytes = 0;
        for (Change change : changes) {
            int keyBytes = sizeBytes(change.key());
            if (keyBytes == 0 || keyBytes > RegistryStore.MAX_KEY_BYTES) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "A schema registry key has " + keyBytes + " bytes, but must have 1 to "
                                + RegistryStore.MAX_KEY_BYTES + "; use a shorter name");
            }
            String value = change.value();
            totalBytes += keyBytes + (value == null ? 0 : sizeBytes(value));
        }
        if (totalBytes > RegistryStore.MAX_COMMIT_BYTES || changes.size() > MAX_CHANGES) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "A schema registry commit has " + totalBytes + " bytes in " + changes.size()
                            + " changes, but the maximum is " + RegistryStore.MAX_COMMIT_BYTES + " bytes in "
                            + MAX_CHANGES + " changes; split the request");
        }
    }

    private static int sizeBytes(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new FreshetException(
                    ErrorKind.INVALID, "A name or schema contains an unpaired surrogate; send valid Unicode");
        }
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    @Override
    public String toString() {
        return "RegistryCommit(revision=" + revision + ", changes=" + changes.size() + ")";
    }
}
