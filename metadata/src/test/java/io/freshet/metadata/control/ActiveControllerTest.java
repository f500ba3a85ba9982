// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.command.CommandTypes;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ManifestStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActiveControllerTest {
    @Test
    void hasARuleForEachCommandThatANodeMaySend(@TempDir Path directory) {
        try (ManifestStore store = ManifestStore.open(directory, "cluster")) {
            CommandQueue queue = new CommandQueue(
                    new HeldLog(), new ClusterState(store), Runnable::run, Clock.system(), new SimpleMeterRegistry());
            CommandInputs inputs = new CommandInputs(
                    Clock.system(),
                    () -> 1,
                    1,
                    (short) 1,
                    (resource, values) -> {},
                    new KafkaConfigSchema(Map.of(), Map.of()),
                    Map.of());
            ActiveController controller = new ActiveController(queue, inputs);
            assertThat(CommandTypes.ALL.byId().values()).hasSizeGreaterThan(30).allMatch(controller::knows);
        }
    }
}
