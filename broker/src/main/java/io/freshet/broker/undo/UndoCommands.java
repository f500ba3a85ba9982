// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.undo;

import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.partition.UndoAccess;
import io.freshet.broker.undo.UndoReport.Deleted;
import io.freshet.broker.undo.UndoReport.RestoredRecords;
import io.freshet.broker.undo.UndoReport.Undeleted;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoEntry.Lineage;
import io.freshet.metadata.undo.UndoState;
import io.freshet.protocol.Caller;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.config.ServerConfigs;

/** Serves the subcommands of {@code freshet topic}. Each first catches up with the quorum, and then runs on the executor. */
public final class UndoCommands {
    public static final String LIST = "topic deleted";
    public static final String UNDELETE = "topic undelete";
    public static final String RESTORE = "topic restore-records";
    public static final String PURGE = "topic purge";

    /** The parameters: a topic name or the ID of a deleted topic; the new name; "true" to replace the topic that has it. */
    public static final String TOPIC = "topic";

    public static final String AS = "as";
    public static final String REPLACE = "replace";

    private final FeatureContext context;
    private final MetadataNode metadata;
    private final Permissions permissions;
    private final Executor executor;

    UndoCommands(FeatureContext context, Executor executor) {
        this.context = context;
        this.metadata = context.metadata();
        this.permissions = context.endpoints().permissions();
        this.executor = executor;
    }

    void register() {
        add(LIST, (caller, parameters) -> CompletableFuture.completedFuture(visible(caller)));
        add(UNDELETE, this::undelete);
        add(RESTORE, this::restore);
        add(PURGE, this::purge);
    }

    private void add(String subject, BiFunction<Caller, Map<String, String>, CompletableFuture<?>> command) {
        context.endpoints().peerRequests().addCommand(subject, AclOperation.DESCRIBE, (caller, request) -> {
            FreshetVersion.require(metadata.image(), FreshetVersion.UNDO, "freshet " + subject);
            Map<String, String> parameters = new HashMap<>(Objects.requireNonNullElse(request.parameters(), Map.of()));
            parameters.values().removeIf(Objects::isNull);
            return metadata.controller()
                    .barrier()
                    .thenComposeAsync(done -> command.apply(caller, parameters), executor)
                    .handle((result, error) -> {
                        if (error == null) {
                            return result;
                        }
                        throw FreshetException.unwrap(error) instanceof ApiException rejection
                                ? new FreshetException(
                                        ErrorKind.UNAVAILABLE, String.valueOf(rejection.getMessage()), rejection)
                                : FreshetException.of(error);
                    });
        });
    }

    private UndoReport visible(Caller caller) {
        return UndoReport.of(
                metadata, topic -> permissions.shows(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    /** The deleted topics that have this name or ID, and that the caller may describe. The most recently deleted is first. */
    private List<Deleted> deleted(Caller caller, String topic) {
        return visible(caller).topics().stream()
                .filter(found -> found.name().equals(topic) || found.topicId().equals(topic))
                .toList();
    }

    private CompletableFuture<Undeleted> undelete(Caller caller, Map<String, String> parameters) {
        String topic = parameters.getOrDefault(TOPIC, "");
        List<Deleted> matching = deleted(caller, topic);
        DeletedTopic deleted = matching.stream()
                .findFirst()
                .flatMap(found -> metadata.undo().get(DeletedTopic.class, found.topicId()))
                .orElseThrow(() -> nothingKept("No deleted topic '" + topic + "' is kept"));
        String name = parameters.getOrDefault(AS, deleted.name());
        UndeletePermissions check = new UndeletePermissions(metadata, permissions, caller);
        check.requireUndelete(deleted, name);
        if (Topic.isInternal(name) || name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            throw new FreshetException(ErrorKind.INVALID, name + " is the name of an internal topic; choose another");
        }
        TopicImage existing = metadata.image().topics().getTopic(name);
        if (existing != null) {
            requireReplaceable(parameters, name);
            check.require(AclOperation.DELETE, name);
        }
        Uuid replacedId = existing == null ? Uuid.ZERO_UUID : existing.id();
        boolean replacesUndeleted =
                metadata.undo().get(Lineage.class, replacedId).isPresent();
        TopicControllers controllers = context.topics().controllers();
        return (caller instanceof KafkaRequest request ? controllers.of(request) : controllers.direct())
                .undeleteTopic(new UndoCommandTypes.Undelete(
                        deleted.topicId(), name, replacedId, afterRename(caller, deleted, name)))
                .thenRun(() -> AuditLog.changed(
                        caller,
                        "undeleted topic " + deleted.name() + " with id " + deleted.topicId() + " as " + name
                                + (existing == null ? "" : ", and deleted the topic with id " + replacedId)))
                .thenCompose(done -> metadata.closed(List.of(replacedId)))
                .thenCompose(done -> metadata.mirrored().handle((mirrored, error) -> true))
                .thenApply(done -> new Undeleted(
                        name,
                        successor(deleted, name).toString(),
                        Deleted.of(deleted),
                        existing != null,
                        warnings(deleted, name, matching.size(), replacesUndeleted)));
    }

    private Map<String, String> afterRename(Caller caller, DeletedTopic deleted, String name) {
        Map<String, String> configs = new HashMap<>();
        if (!name.equals(deleted.name())) {
            FeatureTopicKeys.Change creation = new FeatureTopicKeys.Change(caller, name, deleted.configs(), Map.of());
            InstalledFeatures.TOPIC_KEYS.forEach(
                    keys -> configs.putAll(keys.afterRename(deleted.name(), creation, permissions, metadata)));
        }
        return configs;
    }

    private void requireReplaceable(Map<String, String> parameters, String name) {
        if (!Boolean.parseBoolean(parameters.get(REPLACE))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Topic " + name
                            + " exists. Choose another name with --as, or add --replace, which deletes the existing topic and keeps it in turn");
        }
        if (!context.config().kafka().getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Topic " + name + " cannot be replaced while delete.topic.enable is false; use --as");
        }
    }

    private Uuid successor(DeletedTopic deleted, String name) {
        return Optional.ofNullable(metadata.image().topics().getTopic(name))
                .flatMap(topic -> metadata.undo().get(Lineage.class, topic.id()))
                .filter(lineage -> lineage.formerIds().contains(deleted.topicId()))
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INDETERMINATE,
                        "Topic " + name
                                + " was changed concurrently; check it with freshet topic deleted and kafka-topics.sh"))
                .topicId();
    }

    private List<String> warnings(DeletedTopic deleted, String name, int matches, boolean replacesUndeleted) {
        List<String> warnings = new ArrayList<>();
        if (replacesUndeleted) {
            warnings.add(
                    "The replaced topic had itself been undeleted, and is now deleted again. If you repeated the command by mistake, run freshet topic undelete "
                            + name + " --replace once more.");
        }
        if (!deleted.incompletePartitions().isEmpty()) {
            warnings.add(
                    "The partitions " + deleted.incompletePartitions()
                            + " may lack their last records, because they were unavailable or had open transactions at the deletion.");
        }
        if (matches > 1) {
            warnings.add(
                    "Older deleted topics have the same name. To choose one, pass its ID from freshet topic deleted.");
        }
        RetentionLimits limits = UndoAccess.limits(context.topics().configs().apply(name));
        long ageMs = context.services().clock().wallMs() - deleted.deletedAtMs();
        if (limits.isApplied() && limits.ms() >= 0 && ageMs > limits.ms() / 10) {
            warnings.add(
                    "Records that are now older than retention.ms=" + limits.ms()
                            + " expire in the next retention check. To keep them, raise it, and run freshet topic restore-records if they are gone.");
        }
        return warnings;
    }

    private CompletableFuture<RestoredRecords> restore(Caller caller, Map<String, String> parameters) {
        String name = parameters.getOrDefault(TOPIC, "");
        UndeletePermissions check = new UndeletePermissions(metadata, permissions, caller);
        check.require(AclOperation.READ, name);
        check.require(AclOperation.DELETE, name);
        TopicImage topic = metadata.image().topics().getTopic(name);
        if (topic == null) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    "Topic '" + name + "' does not exist. If it was deleted, use freshet topic undelete");
        }
        RetentionLimits limits = UndoAccess.limits(context.topics().configs().apply(name));
        return metadata.controller()
                .submit(UndoCommandTypes.RESTORE_RECORDS, new UndoCommandTypes.Restore(topic.id(), limits))
                .thenApply(restored -> {
                    if (restored.isEmpty()
                            && metadata.undo().compacted(topic.id()).isPresent()
                            && context.topics().configs().apply(name).compact) {
                        throw new FreshetException(
                                ErrorKind.MISSING,
                                "No deleted records of topic " + name
                                        + " are kept. To undo its recent change to log compaction, set cleanup.policy back with kafka-configs.sh now");
                    }
                    if (restored.isEmpty()) {
                        throw nothingKept("No deleted records of topic " + name + " are kept");
                    }
                    AuditLog.changed(
                            caller,
                            "restored the deleted records of topic " + name + " in " + restored.size() + " partitions");
                    return new RestoredRecords(name, restored, limits);
                });
    }

    /** Responds with what was purged. */
    private CompletableFuture<UndoReport> purge(Caller caller, Map<String, String> parameters) {
        String name = parameters.getOrDefault(TOPIC, "");
        UndoReport purged = new UndoReport(
                deleted(caller, name),
                visible(caller).records().stream()
                        .filter(records -> records.topic().equals(name))
                        .toList());
        UndeletePermissions check = new UndeletePermissions(metadata, permissions, caller);
        List<Uuid> topicIds = new ArrayList<>();
        for (Deleted topic : purged.topics()) {
            check.require(AclOperation.DELETE, topic.name());
            topicIds.add(Uuid.fromString(topic.topicId()));
        }
        TopicImage live = metadata.image().topics().getTopic(name);
        // Without kept data, a purge still erases what retention and log compaction have removed.
        boolean erasesOnly = topicIds.isEmpty()
                && FreshetVersion.of(metadata.image()) >= FreshetVersion.ERASURE
                && permissions.shows(caller, AclOperation.DESCRIBE, ResourceType.TOPIC, name);
        if (live != null
                && (erasesOnly
                        || !purged.records().isEmpty()
                        || (!topicIds.isEmpty()
                                && !metadata.undo().marks(live.id()).isEmpty())
                        || metadata.undo().get(Closing.class, live.id()).isPresent())) {
            check.require(AclOperation.DELETE, name);
            topicIds.add(live.id());
        }
        if (topicIds.isEmpty()) {
            FreshetException missing = nothingKept("No deleted topic or records of '" + name + "' are kept");
            throw erasesOnly
                    ? new FreshetException(
                            missing.kind(),
                            missing.getMessage()
                                    + ". To erase a topic that was not kept, create an empty one and purge that")
                    : missing;
        }
        return metadata.controller().submit(UndoCommandTypes.PURGE, topicIds).thenApply(done -> {
            AuditLog.changed(caller, "purged the deleted data of topic " + name + " with ids " + topicIds);
            return purged;
        });
    }

    private static FreshetException nothingKept(String what) {
        return new FreshetException(
                ErrorKind.MISSING,
                what + ", or you are not authorized to describe it; freshet topic deleted lists what "
                        + UndoState.RETENTION_MS_CONFIG + " keeps");
    }
}
