// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.ClusterController;
import io.freshet.metadata.command.AclCommandTypes;
import io.freshet.metadata.command.BalanceCommandTypes;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.CatalogCommandTypes;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.metadata.command.FeatureCommandTypes;
import io.freshet.metadata.command.MemberCommandTypes;
import io.freshet.metadata.command.QueryTypes;
import io.freshet.metadata.command.QuotaCommandTypes;
import io.freshet.metadata.command.RegistryCommandTypes;
import io.freshet.metadata.command.StreamCommandTypes;
import io.freshet.metadata.command.TokenCommandTypes;
import io.freshet.metadata.command.TopicCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UserCommandTypes;
import io.freshet.metadata.command.WalCommandTypes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;

/** Runs each command by its rule. A new command gets a line here. Safe for use by many threads. */
public final class ActiveController implements ClusterController {
    private final CommandTable table;
    private final PolicyChecks policies;
    private final ControllerMaintenance maintenance;
    private final Balancer balancer;
    private final StreamRemovals removals;
    private final UndoMaintenance undo;

    /**
     * The default time without a heartbeat after which a broker is fenced. Including the next tick, the commit of the fencing and delays on
     * a loaded machine, a failure is detected within 3 s.
     */
    public static final long DEFAULT_SESSION_TIMEOUT_MS = 2500;

    public ActiveController(CommandQueue queue, CommandInputs inputs) {
        this(
                queue,
                inputs,
                DEFAULT_SESSION_TIMEOUT_MS,
                Runnable::run,
                Runnable::run,
                id -> true,
                offset -> offset,
                () -> 0,
                isDamaged -> 0);
    }

    /**
     * @param sessionTimeoutMs how long a broker may be silent before it is fenced
     * @param planner makes plans for balancing, each of which may take a while
     * @param reader looks up what other nodes ask for
     * @param isVoter whether the node of an id votes now
     * @param mirroredOffset as {@link io.freshet.metadata.mirror.CommitPath#mirroredOffset}
     */
    public ActiveController(
            CommandQueue queue,
            CommandInputs inputs,
            long sessionTimeoutMs,
            Executor planner,
            Executor reader,
            IntPredicate isVoter,
            LongUnaryOperator mirroredOffset,
            LongSupplier mirrorDelayMs,
            ToLongFunction<Boolean> auditMirror) {
        this.policies = new PolicyChecks(queue, inputs.clock());
        this.table = new CommandTable(queue, policies);
        this.maintenance = new ControllerMaintenance(queue, inputs, sessionTimeoutMs, isVoter);
        this.balancer = new Balancer(queue.nodeId(), queue, inputs, planner);
        this.removals = new StreamRemovals(queue, inputs);
        ConfigCommands configs = new ConfigCommands(inputs, policies);
        TopicCommands topics = new TopicCommands(inputs, configs, policies);
        UndeleteCommands undeletes = new UndeleteCommands(inputs, topics, policies);
        this.undo = new UndoMaintenance(queue, inputs, undeletes);
        addTopics(topics, configs);
        addUndo(undeletes, new KeptRecordCommands(inputs), new UndoMarks(inputs), new EarlyRelease(inputs));
        addPermissions(inputs);
        table.decide(QuotaCommandTypes.ALTER_CLIENT_QUOTAS, QuotaCommands::alter);
        addNodes(inputs, isVoter);
        new TopicRestoreCommands(inputs, topics, configs, policies).addTo(table);
        addStreams(inputs, new StateQueryHandler(queue, reader));
        addWals();
        table.handleAsync(
                BrokerCommandTypes.AWAIT_MIRROR,
                offset -> queue.query(state -> CompletableFuture.completedFuture(mirroredOffset.applyAsLong(offset))));
        table.handleAsync(
                BrokerCommandTypes.MIRROR_DELAY,
                nothing -> queue.query(state -> CompletableFuture.completedFuture(mirrorDelayMs.getAsLong())));
        table.handleAsync(
                BrokerCommandTypes.AUDIT_MIRROR,
                isDamaged ->
                        queue.query(state -> CompletableFuture.completedFuture(auditMirror.applyAsLong(isDamaged))));
        table.decide(CatalogCommandTypes.SWAP_CATALOG_ENTRIES, CatalogCommands::swap);
        table.decide(CatalogCommandTypes.SWAP_LINK_ENTRIES, CatalogCommands::swapLinks);
        table.decide(CatalogCommandTypes.SWAP_STAGED_OBJECTS, CatalogCommands::swapStaged);
        table.settle(CatalogCommandTypes.STAMP_REPLICA, CatalogCommands::stamp);
        table.decide(RegistryCommandTypes.APPLY_REGISTRY_COMMITS, RegistryCommands::apply);
    }

    /** Must be called regularly and after changes, so that the streams of deleted topics are removed. */
    public StreamRemovals removals() {
        return removals;
    }

    public void usePolicies(Policies loaded) {
        policies.use(loaded);
    }

    public UndoMaintenance undo() {
        return undo;
    }

    /** What has to be called regularly, and when something has changed, for brokers' sessions to end and their partitions to move. */
    public ControllerMaintenance maintenance() {
        return maintenance;
    }

    /** What has to be called regularly for brokers' loads to become even. */
    public Balancer balancer() {
        return balancer;
    }

    @Override
    public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
        return table.run(type, request);
    }

    /** Whether there is a rule for it. */
    boolean knows(CommandType<?, ?> type) {
        return table.knows(type);
    }

    private void addUndo(UndeleteCommands topics, KeptRecordCommands records, UndoMarks marks, EarlyRelease release) {
        table.settle(UndoCommandTypes.CONFIRM_UPLOADED, undo::confirm)
                .settle(UndoCommandTypes.UNDELETE_TOPIC, topics::undelete)
                .settle(UndoCommandTypes.PURGE, topics::purge)
                .settle(UndoCommandTypes.MOVE_START, KeptRecordCommands::moveStart)
                .decide(UndoCommandTypes.KEEP_RECORDS, records::keep)
                .decide(UndoCommandTypes.RESTORE_RECORDS, records::restore)
                .settle(UndoCommandTypes.REPORT_RETENTION, marks::reportDefaults)
                .settle(UndoCommandTypes.REPORT_HELD, UndoMarks::reportHeld)
                .decide(UndoCommandTypes.RELEASE_OLDEST, release::releaseOldest);
    }

    private void addTopics(TopicCommands topics, ConfigCommands configs) {
        table.decide(
                        TopicCommandTypes.CREATE_TOPICS,
                        (state, requested) -> topics.create(state, requested.request(), requested.describable()))
                .decide(TopicCommandTypes.DELETE_TOPICS, topics::delete)
                .decide(
                        TopicCommandTypes.CREATE_PARTITIONS,
                        (state, requested) ->
                                PartitionCommands.create(state, requested.topics(), requested.validateOnly()))
                .decide(
                        TopicCommandTypes.INCREMENTAL_ALTER_CONFIGS,
                        (state, requested) -> configs.incremental(state, requested.changes(), requested.validateOnly()))
                .decide(
                        TopicCommandTypes.LEGACY_ALTER_CONFIGS,
                        (state, requested) -> configs.legacy(state, requested.values(), requested.validateOnly()));
    }

    private void addPermissions(CommandInputs inputs) {
        table.decide(AclCommandTypes.CREATE_ACLS, new AclCommands(inputs)::create)
                .decide(AclCommandTypes.DELETE_ACLS, AclCommands::delete)
                .decide(UserCommandTypes.ALTER_SCRAM_CREDENTIALS, ScramCommands::alter)
                .decide(UserCommandTypes.IMPORT_SCRAM_CREDENTIALS, ScramCommands::importMissing);
        TokenCommands tokens = new TokenCommands(inputs);
        table.decide(TokenCommandTypes.CREATE_TOKEN, tokens::create)
                .decide(TokenCommandTypes.RENEW_TOKEN, tokens::renew)
                .decide(TokenCommandTypes.EXPIRE_TOKEN, tokens::expire);
    }

    private void addNodes(CommandInputs inputs, IntPredicate isVoter) {
        PastIncarnations pastIncarnations = new PastIncarnations();
        FailedStarts failedStarts = new FailedStarts(inputs.clock());
        FeatureCommands features = new FeatureCommands(isVoter);
        table.handleAsync(
                        BrokerCommandTypes.REGISTER_BROKER,
                        spec -> maintenance.registering(
                                spec.brokerId(),
                                state -> BrokerCommands.register(state, spec, pastIncarnations, failedStarts)))
                .decide(
                        BrokerCommandTypes.ALLOCATE_PRODUCER_IDS,
                        (state, broker) ->
                                BrokerCommands.allocateProducerIds(state, broker.brokerId(), broker.brokerEpoch()))
                .decide(BrokerCommandTypes.SKIP_PRODUCER_IDS, BrokerCommands::skipProducerIds)
                .settle(BrokerCommandTypes.BARRIER, (state, nothing) -> StreamCommands.barrier())
                .settle(FeatureCommandTypes.REGISTER_CONTROLLER, FeatureCommands::register)
                .settle(FeatureCommandTypes.UNREGISTER_CONTROLLER, features::unregister)
                .decide(FeatureCommandTypes.UPDATE_FEATURES, features::update)
                .handleAsync(MemberCommandTypes.HEARTBEAT, maintenance::heartbeat)
                .decide(MemberCommandTypes.ALTER_PARTITION_REASSIGNMENTS, (state, request) -> {
                    balancer.onReassignments(state.image(), request);
                    return ReassignCommands.alter(state, request);
                })
                .decide(MemberCommandTypes.ELECT_LEADERS, ElectionCommands::elect)
                .decide(
                        MemberCommandTypes.HAND_OVER,
                        (state, requested) -> HandOverCommands.handOver(
                                state,
                                requested.source().brokerId(),
                                requested.source().brokerEpoch(),
                                requested.partitions()))
                .settle(
                        MemberCommandTypes.DRAIN_BROKER,
                        (state, drain) -> MemberCommands.drain(state, drain.brokerId(), drain.isDrained()))
                .settle(
                        MemberCommandTypes.NOTE_LANES,
                        (state, noted) -> MemberCommands.noteLanes(
                                state, noted.source().brokerId(), noted.source().brokerEpoch(), noted.lanes()))
                .settle(MemberCommandTypes.UNREGISTER_BROKER, MemberCommands::unregister)
                .handleAsync(
                        BalanceCommandTypes.REPORT_PLAIN_LOADS,
                        report -> balancer.report(report).thenApply(nothing -> Done.DONE))
                .handleAsync(
                        BalanceCommandTypes.REPORT_ZONE_LOADS,
                        report -> balancer.report(report).thenApply(nothing -> Done.DONE))
                .handleAsync(
                        BalanceCommandTypes.REPORT_LOADS,
                        report -> balancer.report(report).thenApply(nothing -> Done.DONE))
                .handleAsync(BalanceCommandTypes.DESCRIBE_BALANCE, nothing -> balancer.describe());
    }

    private void addStreams(CommandInputs inputs, StateQueryHandler reading) {
        StreamCommands streams = new StreamCommands(inputs);
        ReplacementCommands replacements = new ReplacementCommands(inputs);
        JobLeases leases = new JobLeases(inputs.clock());
        table.decide(StreamCommandTypes.RESERVE_OBJECT_IDS, streams::reserveObjectIds)
                .decide(StreamCommandTypes.COMMIT_OBJECT, streams::commitObject)
                .decide(StreamCommandTypes.REPLACE_SEGMENTS, replacements::replace)
                .settle(
                        StreamCommandTypes.TRIM_STREAM,
                        (state, trim) ->
                                streams.trimStream(state, trim.streamId(), trim.leaderEpoch(), trim.newStartOffset()))
                .settle(StreamCommandTypes.FORGET_OBJECTS, StreamCommands::forgetObjects)
                .decide(
                        StreamCommandTypes.LEASE_JOB,
                        (state, lease) -> leases.request(
                                state, lease.job(), lease.brokerId(), lease.brokerEpoch(), lease.durationMs()))
                .handleAsync(QueryTypes.READ_MANIFESTS, reading::manifests)
                .handleAsync(
                        QueryTypes.READ_OBJECTS, requested -> reading.objects(requested.objectId(), requested.limit()))
                .handleAsync(QueryTypes.READ_RETIRED_OBJECTS, reading::retired)
                .handleAsync(QueryTypes.READ_OBJECT_STATES, reading::states);
    }

    private void addWals() {
        table.settle(
                        WalCommandTypes.OPEN_WAL,
                        (state, wal) -> WalCommands.open(state, wal.brokerId(), wal.brokerEpoch()))
                .settle(WalCommandTypes.SEAL_WAL, WalCommands::seal)
                .settle(
                        WalCommandTypes.IMPORT_WAL,
                        (state, brought) -> WalImports.importWal(
                                state, brought.dead().brokerId(), brought.dead().brokerEpoch(), brought.seal()))
                .settle(
                        WalCommandTypes.PLACE_WAL,
                        (state, place) -> WalCommands.place(
                                state, place.wal().brokerId(), place.wal().brokerEpoch(), place.placement()))
                .settle(
                        WalCommandTypes.TRIM_WAL,
                        (state, trim) -> WalCommands.trim(
                                state, trim.wal().brokerId(), trim.wal().brokerEpoch(), trim.startSlot()))
                .settle(
                        WalCommandTypes.RETIRE_WAL,
                        (state, wal) -> WalCommands.retire(state, wal.brokerId(), wal.brokerEpoch()));
    }
}
