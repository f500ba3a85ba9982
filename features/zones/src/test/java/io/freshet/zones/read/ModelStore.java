// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;

/** A store of a WAL, whose reads take virtual time. */
final class ModelStore {
    final ObjectStore contents;
    long latencyMs = 5;
    int reads;
    private final ReadFixture time;

    ModelStore(ReadFixture time) {
        this.time = time;
        this.contents = ObjectStores.over(
                new MemoryDriver("wal", time),
                RetryPolicy.STANDARD,
                new SimpleMeterRegistry(),
                time,
                time,
                time.random::nextLong);
    }

    /** Supports only reads. */
    ObjectStore port() {
        return (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, args) -> {
                    reads++;
                    return time.after(latencyMs)
                            .thenCompose(done -> contents.read((String) args[0], (long) args[1], (ByteBuffer) args[2]));
                });
    }
}
