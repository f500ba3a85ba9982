// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.common.FreshetException;
import io.freshet.recovery.CheckedRead;
import io.freshet.recovery.OpenStore;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Distinguishes damage from the failures that a retry can overcome. */
final class Intact {
    private Intact() {}

    /** Empty if an object is missing or damaged. Reads twice, because bytes can also be damaged in transit. */
    static <T> Optional<T> read(Supplier<T> read) {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return Optional.of(read.get());
            } catch (FreshetException e) {
                if (!CheckedRead.isDamage(e)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** The same for a whole object. */
    static <T> Optional<T> object(OpenStore store, String key, Function<ByteBuffer, T> decode) {
        return read(
                () -> decode.apply(ByteBuffer.wrap(store.await(new ObjectMirrorStore(store.writable()).read(key)))));
    }
}
