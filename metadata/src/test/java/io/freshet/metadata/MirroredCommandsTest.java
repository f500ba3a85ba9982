// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.command.CommandType;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.junit.jupiter.api.Test;

class MirroredCommandsTest {
    private final CompletableFuture<Void> mirror = new CompletableFuture<>();
    private int waits;
    private final ClusterController controller = new MirroredCommands(new Committing(), unusedManifests(), () -> {
        waits++;
        return mirror;
    });

    @Test
    void changesByOperatorsWaitAndSucceedIfTheWaitFails() {
        List<CompletableFuture<?>> changes = List.of(
                controller.alterPartitionReassignments(new AlterPartitionReassignmentsRequestData()),
                controller.unregisterBroker(1),
                controller.unregisterController(1));
        assertThat(changes).noneMatch(CompletableFuture::isDone);

        mirror.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "no leader"));

        assertThat(changes).allSatisfy(change -> assertThat(change).isCompleted());
    }

    @Test
    void aChangeThatRecordsDependOnFailsIfTheWaitFails() {
        CompletableFuture<Long> skipped = controller.skipProducerIds(7);
        assertThat(skipped).isNotDone();

        mirror.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "no leader"));

        assertThatThrownBy(skipped::join)
                .satisfies(
                        error -> assertThat(FreshetException.of(error).kind()).isEqualTo(ErrorKind.INDETERMINATE));
    }

    @Test
    void aTrimCausesNoMirrorWrite() {
        assertThat(controller.trimStream(1, 0, 10)).isCompleted();
        assertThat(waits).isZero();
    }

    private static Manifests unusedManifests() {
        return (Manifests) Proxy.newProxyInstance(
                Manifests.class.getClassLoader(), new Class<?>[] {Manifests.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
    }

    private static final class Committing implements ClusterController {
        @Override
        public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
