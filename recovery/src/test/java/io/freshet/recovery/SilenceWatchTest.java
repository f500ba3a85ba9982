// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.objectstore.ForwardingStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SilenceWatchTest {
    @Test
    void namesTheOldestRequestUntilTheStoreResponds(@TempDir Path directory) {
        CompletableFuture<Optional<ObjectStat>> response = new CompletableFuture<>();
        List<String> warnings = new ArrayList<>();
        try (OpenStore real = OpenStore.open(directory.toUri().toString())) {
            ObjectStore hanging = new ForwardingStore(real.writable()) {
                @Override
                public CompletableFuture<Optional<ObjectStat>> stat(String key) {
                    return key.equals("first") ? response : response.copy();
                }
            };
            SilenceWatch watch = new SilenceWatch(hanging, warnings::add);
            tick(watch, 60);
            List<CompletableFuture<?>> requests = List.of(watch.statConfirmed("first"), watch.stat("second"));
            tick(watch, 4);
            assertThat(warnings).isEmpty();

            tick(watch, 31);
            assertThat(warnings).hasSize(2);
            assertThat(warnings.get(1)).contains(real.describe(), "look up first", "35 s");

            response.complete(Optional.of(new ObjectStat("first", 1, 1)));
            tick(watch, 60);
            assertThat(requests).allMatch(CompletableFuture::isDone);
            assertThat(warnings).hasSize(2);
        }
    }

    private static void tick(SilenceWatch watch, int seconds) {
        for (int i = 0; i < seconds; i++) {
            watch.tick();
        }
    }
}
