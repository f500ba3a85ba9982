// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.jspecify.annotations.Nullable;

/** A part that is made when it is asked for first: servers without share groups pay nothing for them. Safe for use by many threads. */
public final class Lazy<T> implements AutoCloseable {
    private final Supplier<T> maker;
    private final Consumer<T> end;
    private volatile @Nullable T created;
    private boolean closed;

    /** @param end closes what was made */
    public Lazy(Supplier<T> maker, Consumer<T> end) {
        this.maker = maker;
        this.end = end;
    }

    public T get() {
        T present = created;
        return present == null ? create() : present;
    }

    private synchronized T create() {
        if (closed) {
            throw new CoordinatorNotAvailableException("This broker is shutting down; retry");
        }
        T present = created;
        if (present == null) {
            present = maker.get();
            created = present;
        }
        return present;
    }

    void ifCreated(Consumer<T> action) {
        T present = created;
        if (present != null) {
            action.accept(present);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        ifCreated(end);
        created = null;
    }
}
