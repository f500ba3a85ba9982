// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.remote.ManualTime;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.junit.jupiter.api.Test;

class MirroredCommandsTest {
    private static final long S3_EPOCH = 5;
    private static final long REPLICATED_EPOCH = WalEpochs.express(S3_EPOCH);
    private static final WalPlacement REPLICAS = placement("node://");

    private final CompletableFuture<Void> mirror = new CompletableFuture<>();
    private int waits;
    private boolean usesReplicatedWal;
    private final ManualTime time = new ManualTime();
    private final ClusterController controller = new MirroredCommands(
            new Committing(),
            manifests(),
            () -> {
                waits++;
                return mirror;
            },
            new BriefWaits(time),
            () -> usesReplicatedWal);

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

    @Test
    void theStepsOfAReplicatedWalShareOneTimeoutAndStillRequestTheWrite() {
        usesReplicatedWal = true;
        CompletableFuture<?> steps = controller
                .registerBroker(new ClusterController.BrokerSpec(1, Uuid.ONE_UUID, List.of(), null, WalLanes.NONE))
                .thenCompose(done -> controller.openWal(1, S3_EPOCH))
                .thenCompose(done -> controller.placeWal(1, REPLICATED_EPOCH, REPLICAS))
                .thenCompose(done -> controller.trimWal(1, REPLICATED_EPOCH, 3));
        time.advance(BriefWaits.TIMEOUT_MS - 1);
        assertThat(steps).isNotDone();

        time.advance(1);
        assertThat(steps).isCompleted();
        assertThat(waits).isEqualTo(4);

        time.advance(BriefWaits.SUSPENSION_MS);
        CompletableFuture<Void> later = controller.trimWal(1, REPLICATED_EPOCH, 4);
        assertThat(later).isNotDone();
        mirror.complete(null);
        assertThat(later).isCompleted();
    }

    @Test
    void otherWalsKeepWaitingForASlowMirror() {
        CompletableFuture<Void> replicated = controller.trimWal(1, REPLICATED_EPOCH, 3);
        List<CompletableFuture<?>> others = List.of(
                controller.openWal(1, S3_EPOCH),
                controller.trimWal(1, S3_EPOCH, 3),
                controller.placeWal(1, REPLICATED_EPOCH, placement("s3://bucket-")));

        time.advance(BriefWaits.SUSPENSION_MS);

        assertThat(replicated).isCompleted();
        assertThat(others).noneMatch(CompletableFuture::isDone);
    }

    private static WalPlacement placement(String prefix) {
        return new WalPlacement(
                1,
                Stream.of(1, 2, 3).map(id -> new WalStore(prefix + id, "mark")).toList());
    }

    private static Manifests manifests() {
        return (Manifests) Proxy.newProxyInstance(
                Manifests.class.getClassLoader(), new Class<?>[] {Manifests.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("wals")) {
                        throw new UnsupportedOperationException(method.getName());
                    }
                    return List.of(
                            new WalState(1, S3_EPOCH, 0, WalState.NOT_SEALED),
                            new WalState(1, REPLICATED_EPOCH, 0, WalState.NOT_SEALED, REPLICAS));
                });
    }

    private static final class Committing implements ClusterController {
        @Override
        public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
