// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatedStoreTest {
    private static final FreshetException UNVERIFIED = new FreshetException(ErrorKind.UNAVAILABLE, "Not verified");

    private boolean isIdentified;

    @Test
    void anIdentifiedStoreServesOnlyReadsOfDataObjects(@TempDir Path directory) {
        try (Threads.SchedulerThread scheduler = Threads.scheduler("test");
                ObjectStore store = ObjectStores.open(
                        directory.toUri().toString(),
                        new SimpleMeterRegistry(),
                        Clock.system(),
                        scheduler,
                        Randomness.secure())) {
            String key = ObjectKeys.dataKey(1);
            store.put(key, List.of(ByteBuffer.wrap(new byte[] {7}))).join();
            store.put("meta/other", List.of(ByteBuffer.allocate(1))).join();
            GatedStore gate = new GatedStore(
                    "the store",
                    () -> {
                        throw UNVERIFIED;
                    },
                    () -> isIdentified ? Optional.of(store) : Optional.empty());
            ByteBuffer read = ByteBuffer.allocate(1);
            assertThat(failure(gate.read(key, 0, read))).isSameAs(UNVERIFIED);

            isIdentified = true;
            gate.read(key, 0, read).join();
            assertThat(read.get(0)).isEqualTo((byte) 7);
            assertThat(failure(gate.read("meta/other", 0, read.clear()))).isSameAs(UNVERIFIED);
            assertThat(failure(gate.delete(List.of(key)))).isSameAs(UNVERIFIED);
            assertThat(failure(gate.readEnd(ObjectKeys.dataKey(2), read.clear()))
                            .kind())
                    .as("a missing object is not reported as lost")
                    .isEqualTo(ErrorKind.UNAVAILABLE);
        }
    }

    private static FreshetException failure(CompletableFuture<?> request) {
        return request.handle((result, error) -> FreshetException.of(error)).join();
    }
}
