// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.command.TopicRestoreCommandTypes;
import io.freshet.metadata.command.TopicRestoreCommandTypes.Append;
import io.freshet.metadata.command.TopicRestoreCommandTypes.Begin;
import io.freshet.metadata.command.TopicRestoreCommandTypes.Finish;
import io.freshet.protocol.Caller;
import io.freshet.storage.format.SegmentTrailer;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** The endpoints of {@code freshet storage restore-topic}. The command writes the objects, and a broker commits them. */
public record TopicRestoreRoutes(FeatureContext context) {
    private static final int BODY_BYTES = 4 << 20;
    private static final Permission ALTER =
            Permission.ofHead(call -> call.writer().requireCluster(AclOperation.ALTER));

    /** An object that the command has written. */
    public record Written(String topic, long firstStreamId, long objectId) {
        public Written {
            Objects.requireNonNull(topic);
        }
    }

    public void register() {
        post("/api/storage/restores", Begin.class, Begin::topic, this::begin);
        post("/api/storage/restores/objects", Written.class, Written::topic, (caller, written) -> append(written));
        post("/api/storage/restores/finish", Finish.class, Finish::topic, this::finish);
    }

    private <T> void post(
            String path,
            Class<T> type,
            Function<T, String> topic,
            BiFunction<Caller, T, CompletableFuture<?>> handler) {
        context.endpoints()
                .http()
                .withBodyLimit(BODY_BYTES)
                .post(path, ALTER, HttpRoutes.jsonOn(Runnable::run, call -> {
                    T request =
                            PeerRequest.decode(ByteBuffer.wrap(call.request().body()), type);
                    if (request == null) {
                        throw new FreshetException(
                                ErrorKind.INVALID, "The request is empty; use bin/freshet storage restore-topic");
                    }
                    HttpPermissions writer = call.writer();
                    if (!writer.seesCluster(AclOperation.CREATE)) {
                        writer.require(AclOperation.CREATE, ResourceType.TOPIC, topic.apply(request));
                    }
                    writer.require(AclOperation.WRITE, ResourceType.TOPIC, topic.apply(request));
                    FreshetVersion.require(
                            context.metadata().image(), FreshetVersion.TOPIC_RESTORE, "Restoring a topic");
                    return handler.apply(Objects.requireNonNull(writer.caller()), request);
                }));
    }

    private CompletableFuture<?> begin(Caller caller, Begin request) {
        FeatureTopicKeys.Change creation =
                new FeatureTopicKeys.Change(caller, request.topic(), request.configs(), Map.of());
        for (FeatureTopicKeys keys : InstalledFeatures.TOPIC_KEYS) {
            keys.denial(creation, context.endpoints().permissions(), context.metadata())
                    .ifPresent(reason -> {
                        throw new FreshetException(ErrorKind.DENIED, reason);
                    });
        }
        return context.metadata().controller().submit(TopicRestoreCommandTypes.BEGIN, request);
    }

    /** The segments are read from the object, which proves that it is in the cluster's own store. */
    private CompletableFuture<?> append(Written written) {
        return RepairRoutes.openWritten(context, written.objectId, written.firstStreamId)
                .thenCompose(index -> context.metadata()
                        .controller()
                        .submit(
                                TopicRestoreCommandTypes.APPEND,
                                new Append(
                                        written.topic,
                                        written.firstStreamId,
                                        written.objectId,
                                        index.footer().objectSizeBytes(),
                                        index.segments().stream()
                                                .map(SegmentTrailer::segment)
                                                .toList())));
    }

    private CompletableFuture<?> finish(Caller caller, Finish request) {
        return context.metadata()
                .controller()
                .submit(TopicRestoreCommandTypes.FINISH, request)
                .thenApply(done -> {
                    AuditLog.changed(caller, "restored topic " + request.topic() + " from a backup");
                    return done;
                });
    }
}
