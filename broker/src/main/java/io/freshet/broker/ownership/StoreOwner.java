// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.ownership;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StoreMark;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of the object {@code meta/owner}: one line {@code freshet-store 1 <cluster id> <object id> <store id> <ms>}.
 *
 * @param clusterId the cluster that owns the store
 * @param lossAcceptedTo the highest object id whose loss an operator has accepted; 0 if none
 * @param mark the store's identity
 */
public record StoreOwner(String clusterId, long lossAcceptedTo, StoreMark mark) {
    public static final String KEY = "meta/owner";

    /** Far more than any owner needs: what is longer is none. */
    public static final int MAX_BYTES = 4096;

    private static final Pattern LINE = Pattern.compile("freshet-store 1 (\\S+) (\\d{1,19}) (\\S+) (\\d{1,19})\n");

    public byte[] encode() {
        return String.join(
                        " ",
                        "freshet-store 1",
                        clusterId,
                        Long.toString(lossAcceptedTo),
                        mark.storeId().toString(),
                        mark.wordMs() + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** @throws FreshetException CORRUPT, naming {@code where}, if {@code bytes} are no owner that this program knows */
    public static StoreOwner decode(byte[] bytes, String where) {
        Matcher line = LINE.matcher(new String(bytes, StandardCharsets.UTF_8));
        try {
            if (line.matches()) {
                StoreMark mark = new StoreMark(UUID.fromString(line.group(3)), Long.parseLong(line.group(4)));
                return new StoreOwner(line.group(1), Long.parseLong(line.group(2)), mark);
            }
        } catch (IllegalArgumentException e) {
            // Reported below as an unsupported format.
        }
        throw new FreshetException(
                ErrorKind.CORRUPT,
                where + " does not identify the owner of the object store in a format that this version supports."
                        + " Use a newer version. If the object is damaged, delete it, and a broker writes it again when it starts.");
    }

    /** Whether {@code bytes} may be the owner in a later format. */
    public static boolean isNewer(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).matches("(?s)freshet-store [2-9] .*");
    }
}
