// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * The stages of a produce request, in order. Before them, the request can <b>wait</b> in the network layer, for memory and for earlier
 * requests of its connection ({@code RequestOrder}), and passes {@code QuotaGate} and {@code ApiRouter}.
 *
 * <ol>
 *   <li>Each installed {@link FeatureStage}. Relayed batches <b>wait</b> there, and continue with stage 2 at their leader.
 *   <li>{@link WriteRouter#adapt} may replace producer IDs.
 *   <li>{@link TransactionChecks} asks the coordinator of a transactional request.
 *   <li>{@link HoldStage}: the request <b>waits</b> for that, and while a WAL is full, a partition moves, or {@link WriteRouter#isHeld}.
 *   <li>{@link AppendStage} rejects each batch, appends it, or passes it to {@link WriteRouter#forward}, where it <b>waits</b> for the
 *       partition's earlier forwarded batches. {@link RejectedBatchOrder} keeps it from overtaking a batch that will be retried.
 *   <li>{@link PendingProduce}: the response <b>waits</b> until each batch is durable or has failed.
 * </ol>
 *
 * <p>Thread-safe. No stage blocks: a request starts on its event loop, and may continue on another thread after a wait.
 */
public final class ProduceHandler implements RequestHandler {
    private static final long EXPIRY_PERIOD_MS = 500;
    private static final CompletableFuture<VerificationResult> NOT_NEEDED =
            CompletableFuture.completedFuture(VerificationResult.NOT_NEEDED);

    /** The stages that features supply. Requests pass them in this order, whatever the order of installation. */
    public enum FeatureStage {
        /** Sets {@link KafkaRequest#clientZone}, which the later stages read. */
        CLIENT_ZONE,
        /** Counts the bytes from other zones, before routing can clear the client's zone. */
        METERING,
        /** Decides whether the client is routed by its zone, and rewrites the leader hints of the response. */
        ROUTING,
        /** Sends batches to their leaders on other brokers, and receives such batches. */
        RELAY
    }

    private final AppendTargets partitions;
    private final Permissions permissions;
    private final TransactionChecks checks;
    private final HoldStage hold;
    private final AppendStage append;
    private volatile NavigableMap<FeatureStage, RequestHandler> featureStages = new TreeMap<>();

    /**
     * @param verifier asked before a partition takes the first records of a transaction
     * @param verifiesAdded whether that also goes for partitions that clients added to the transaction themselves
     */
    public ProduceHandler(
            AppendTargets partitions,
            TransactionVerifier verifier,
            BooleanSupplier verifiesAdded,
            Clock clock,
            Scheduler scheduler,
            RequestWaits waits,
            MeterRegistry meters,
            Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
        this.append = new AppendStage(partitions, permissions, clock, waits, meters);
        this.hold = new HoldStage(partitions, waits, clock, append);
        this.checks = new TransactionChecks(partitions, new SharedVerifications(verifier), verifiesAdded, permissions);
        scheduler.scheduleRepeatedly(EXPIRY_PERIOD_MS, () -> append.expire(clock.nanoTime()));
    }

    /** @param factory called once, with the handler that runs the later stages */
    public synchronized void install(FeatureStage stage, UnaryOperator<RequestHandler> factory) {
        if (featureStages.containsKey(stage)) {
            throw new IllegalArgumentException("Produce stage " + stage + " is already installed");
        }
        NavigableMap<FeatureStage, RequestHandler> changed = new TreeMap<>(featureStages);
        changed.put(stage, factory.apply(request -> continueAt(featureStages.higherEntry(stage), request)));
        featureStages = changed;
    }

    @Override
    public void handle(KafkaRequest request) {
        continueAt(featureStages.firstEntry(), request);
    }

    private void continueAt(Map.@Nullable Entry<FeatureStage, RequestHandler> stage, KafkaRequest request) {
        if (stage == null) {
            handleLocally(permissions.isPlugin() ? new AuthorizedProduce(request, partitions, permissions) : request);
        } else {
            stage.getValue().handle(request);
        }
    }

    private void handleLocally(KafkaRequest request) {
        ProduceRequest body = (ProduceRequest) request.body();
        partitions.adapt(body);
        if (body.transactionalId() == null) {
            hold.handle(request, NOT_NEEDED);
            return;
        }
        try {
            TransactionChecks.requireOneProducer(body);
        } catch (InvalidPidMappingException e) {
            AsyncResponses.fail(request, e);
            return;
        }
        hold.handle(request, checks.begin(request).orElse(NOT_NEEDED));
    }

    /** Reports whether some WAL or partition waits for uploads, after each change. It does not block. */
    public void overloaded(boolean isOverloaded) {
        hold.overloaded(isOverloaded);
    }

    /** Reports whether some partition is moving to or from this broker, before and after each change. It does not block. */
    public void moving(boolean isMoving) {
        hold.moving(isMoving);
    }
}
