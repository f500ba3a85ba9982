// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static io.freshet.metadata.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All brokers of a cluster use one object store. */
class StoreOfBrokersTest {
    private static final StoreMark FIRST = new StoreMark(new UUID(1, 1), 0);
    private static final StoreMark SECOND = new StoreMark(new UUID(2, 2), 0);

    @Test
    void whoeverRegistersFirstDecidesUntilAnOperatorDoes(@TempDir Path directory) {
        TestNode.format(directory);
        try (TestNode node = TestNode.start(directory)) {
            register(node, 3, null); // a version that reports no store
            register(node, 1, FIRST);
            assertThatThrownBy(() -> register(node, 2, SECOND))
                    .hasMessageContainingAll(
                            "Broker 2",
                            FIRST.storeId().toString(),
                            SECOND.storeId().toString());
            register(node, 2, FIRST);
            StoreMark confirmed = new StoreMark(SECOND.storeId(), 5);
            register(node, 2, confirmed);
            assertThat(MemberState.store(node.node.manifests().members())).contains(confirmed);
            assertThatThrownBy(() -> register(node, 1, FIRST)).hasMessageContaining("not mounted");
            register(node, 3, null);
        }
    }

    private static void register(TestNode node, int id, @Nullable StoreMark store) {
        get(node.controller.registerBroker(new BrokerSpec(
                id,
                Uuid.randomUuid(),
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9092 + id)),
                null,
                WalLanes.of(List.of("s3")).in(store))));
    }
}
