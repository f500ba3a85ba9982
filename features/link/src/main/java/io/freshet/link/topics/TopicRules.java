// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.TopicScope;
import io.freshet.link.state.LinkedTopic;
import io.freshet.metadata.ClusterController.ConfigChange;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/** Decides which changes of a linked topic its phase allows. Each check returns {@link ApiError#NONE} to allow one. Stateless. */
record TopicRules(LinkContext context) {
    ApiError checkPartitions(String name, int count) {
        TopicImage topic = image().topics().getTopic(name);
        return topic == null || count <= topic.partitions().size()
                ? ApiError.NONE
                : rejectIfFollowed(name, "Add the partitions");
    }

    /** Setting the current value is allowed, because applications declare their topics when they start. */
    ApiError checkChanges(ConfigResource resource, Map<String, ConfigChange> changes) {
        Map<String, String> own = image().configs().configMapForResource(resource);
        return checkKeys(
                resource,
                changes.entrySet().stream()
                        .filter(change -> switch (change.getValue().operation()) {
                            case SET ->
                                !isCurrent(
                                        resource,
                                        change.getKey(),
                                        change.getValue().value());
                            case DELETE -> own.containsKey(change.getKey());
                            case APPEND, SUBTRACT -> true;
                        })
                        .map(Map.Entry::getKey));
    }

    /** For AlterConfigs, which deletes the keys that it omits. */
    ApiError checkValues(ConfigResource resource, Map<String, String> values) {
        Map<String, ConfigChange> changes = new HashMap<>();
        image().configs()
                .configMapForResource(resource)
                .keySet()
                .forEach(key -> changes.put(key, new ConfigChange(OpType.DELETE, null)));
        values.forEach((key, value) -> changes.put(key, new ConfigChange(OpType.SET, value)));
        return checkChanges(resource, changes);
    }

    private boolean isCurrent(ConfigResource topic, String key, @Nullable String value) {
        LogConfig config = context.broker().topics().configs().apply(topic.name());
        return Objects.equals(
                        value, image().configs().configMapForResource(topic).get(key))
                || Objects.equals(
                        value, ConfigDef.convertToString(config.values().get(key), config.typeOf(key)));
    }

    private ApiError checkKeys(ConfigResource resource, Stream<String> changed) {
        if (resource.type() != ConfigResource.Type.TOPIC || image().topics().getTopic(resource.name()) == null) {
            return ApiError.NONE;
        }
        String keys = changed.filter(TopicScope::followsConfig).sorted().collect(Collectors.joining(", "));
        return keys.isEmpty() ? ApiError.NONE : rejectIfFollowed(resource.name(), "Change " + keys);
    }

    private ApiError rejectIfFollowed(String name, String advice) {
        LinkedTopic entry = context.store().current().topic(name);
        return entry == null || entry.phase().acceptsWrites()
                ? ApiError.NONE
                : rejection(
                        entry,
                        "follows its source. " + advice + " in the source cluster, or here after freshet link switch.");
    }

    /** A copy may be deleted, after which the link copies the topic again. */
    ApiError checkDeletion(Uuid topicId) {
        TopicImage topic = image().topics().getTopic(topicId);
        LinkedTopic entry = topic == null ? null : context.store().current().topic(topic.name());
        if (entry == null) {
            return ApiError.NONE;
        }
        return switch (entry.phase()) {
            case COPYING, FINISHED -> ApiError.NONE;
            case SWITCHING, RETURNING -> rejection(entry, "is being switched or returned. Retry in a few seconds.");
            case SWITCHED ->
                entry.hasWayBack()
                        ? rejection(
                                entry,
                                "is still written to the source, where it may have consumers. Run freshet link finish for it first.")
                        : ApiError.NONE;
        };
    }

    private static ApiError rejection(LinkedTopic topic, String reason) {
        return new ApiError(
                Errors.POLICY_VIOLATION, "Topic " + topic.name() + " of link " + topic.link() + " " + reason);
    }

    private MetadataImage image() {
        return context.broker().metadata().image();
    }
}
