// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.TopicControllers;
import io.freshet.protocol.RequestHandler;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.common.FeatureVersion;
import org.apache.kafka.server.common.GroupVersion;
import org.apache.kafka.server.common.ShareVersion;
import org.apache.kafka.server.common.StreamsVersion;

/** Registers every group API that is served. */
public final class GroupApis {
    private static final FeatureVersion CONSUMER = GroupVersion.GV_1;
    private static final FeatureVersion STREAMS = StreamsVersion.SV_1;
    private static final FeatureVersion SHARE = ShareVersion.SV_1;

    private GroupApis() {}

    public static void register(
            ApiRouter router,
            GroupCoordination groups,
            TopicControllers controllers,
            MetadataCache cache,
            Permissions permissions) {
        GroupCoordinator coordinator = groups.coordinator();
        StreamsGroupApis streams = new StreamsGroupApis(coordinator, groups.newStreamsTopics(controllers), permissions);
        GroupMembershipApis membership = new GroupMembershipApis(coordinator);
        GroupAdminApis admin = new GroupAdminApis(coordinator, permissions);
        ShareGroupApis shares = new ShareGroupApis(coordinator, permissions);
        ShareOffsetApis shareOffsets = new ShareOffsetApis(coordinator, cache, permissions);
        membership.register(router);
        admin.register(router);
        router.register(ApiKeys.CONSUMER_GROUP_HEARTBEAT, ifEnabled(cache, CONSUMER, membership::consumerHeartbeat));
        router.register(ApiKeys.CONSUMER_GROUP_DESCRIBE, ifEnabled(cache, CONSUMER, admin::describeConsumerGroups));
        router.register(ApiKeys.STREAMS_GROUP_HEARTBEAT, ifEnabled(cache, STREAMS, streams::heartbeat));
        router.register(ApiKeys.STREAMS_GROUP_DESCRIBE, ifEnabled(cache, STREAMS, streams::describe));
        router.register(
                ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                ifEnabled(cache, STREAMS, streams::updateDescription));
        router.register(ApiKeys.SHARE_GROUP_HEARTBEAT, ifEnabled(cache, SHARE, shares::heartbeat));
        router.register(ApiKeys.SHARE_GROUP_DESCRIBE, ifEnabled(cache, SHARE, shares::describe));
        router.register(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, ifEnabled(cache, SHARE, shareOffsets::describe));
        router.register(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, ifEnabled(cache, SHARE, shareOffsets::alter));
        router.register(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, ifEnabled(cache, SHARE, shareOffsets::delete));
        router.register(
                ApiKeys.OFFSET_COMMIT, new OffsetCommitHandler(coordinator, groups.commits(), cache, permissions));
        router.register(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(coordinator, cache, permissions));
        router.register(
                ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(coordinator, groups.deletedOffsets(), cache, permissions));
        router.register(ApiKeys.OFFSET_DELETE, new OffsetDeleteHandler(coordinator, cache, permissions));
        router.wrap(
                ApiKeys.JOIN_GROUP,
                next -> groups.afterLoad(
                        request -> ((JoinGroupRequest) request.body()).data().groupId(), next));
        router.wrap(
                ApiKeys.OFFSET_COMMIT,
                next -> groups.afterLoad(
                        request -> ((OffsetCommitRequest) request.body()).data().groupId(), next));
    }

    /** A protocol has its APIs only in clusters whose level of {@code feature} knows it. */
    private static RequestHandler ifEnabled(MetadataCache cache, FeatureVersion needed, RequestHandler handler) {
        return request -> {
            String feature = needed.featureName();
            short level = cache.features().finalizedFeatures().getOrDefault(feature, (short) 0);
            if (level < needed.featureLevel()) {
                throw new UnsupportedVersionException(
                        "The cluster's " + feature + " is " + level + ", but this group type requires level "
                                + needed.featureLevel() + ". Upgrade it with kafka-features.sh.");
            }
            handler.handle(request);
        };
    }
}
