// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** How a value becomes bytes and comes back; both sides know the command's version from writer and reader. */
public interface Codec<T> {
    void write(WireWriter out, T value);

    /** Throws any RuntimeException on damage; {@link CommandCodec} makes it INVALID. */
    T read(WireReader in);

    static <T> Codec<T> of(BiConsumer<WireWriter, T> write, Function<WireReader, T> read) {
        return new Codec<>() {
            @Override
            public void write(WireWriter out, T value) {
                write.accept(out, value);
            }

            @Override
            public T read(WireReader in) {
                return read.apply(in);
            }
        };
    }

    /** A codec for a constant, which is encoded as zero bytes. */
    static <T> Codec<T> nothing(T value) {
        return of((out, ignored) -> {}, in -> value);
    }
}
