// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.common.ShareVersion;
import org.jspecify.annotations.Nullable;

/** What share consumers ask the leaders of partitions, and brokers the share coordinators. Safe for use by many threads. */
public final class ShareApis implements AutoCloseable {
    /** Of a UUID in words. */
    private static final int LONGEST_MEMBER_ID = 36;

    private final ShareParts parts;
    private final Lazy<SharePartitions> partitions;

    private ShareApis(ShareParts parts) {
        this.parts = parts;
        this.partitions = new Lazy<>(() -> new SharePartitions(parts), SharePartitions::close);
    }

    /** Registers the APIs; the caller closes what this returns before the partitions. */
    public static ShareApis register(ApiRouter router, ShareParts parts, ShareCoordination coordination) {
        ShareApis apis = new ShareApis(parts);
        Acknowledgements acknowledgements = new Acknowledgements(parts);
        ShareFetches fetches = new ShareFetches(parts, acknowledgements);
        router.register(ApiKeys.SHARE_FETCH, apis.served(fetches::serve));
        router.register(ApiKeys.SHARE_ACKNOWLEDGE, apis.served(acknowledgements::serve));
        ShareStateApis.register(router, coordination);
        return apis;
    }

    /** Event loops must not wait for the locks of a share partition. */
    private RequestHandler served(BiConsumer<KafkaRequest, SharePartitions> handler) {
        return request -> {
            if (!parts.version().supportsShareGroups()) {
                throw new UnsupportedVersionException("The cluster's " + ShareVersion.FEATURE_NAME
                        + " is 0, but share groups require level 1. Upgrade it with kafka-features.sh.");
            }
            try {
                parts.executor().execute(() -> serve(request, handler));
            } catch (RejectedExecutionException e) {
                throw new NotLeaderOrFollowerException("This broker is overloaded or shutting down; retry", e);
            }
        };
    }

    private void serve(KafkaRequest request, BiConsumer<KafkaRequest, SharePartitions> handler) {
        try {
            handler.accept(request, partitions.get());
        } catch (RuntimeException e) {
            AsyncResponses.fail(request, e);
        }
    }

    /** @throws InvalidRequestException for a request that names no group */
    static String requireGroup(@Nullable String group) {
        if (group == null) {
            throw new InvalidRequestException("The request does not specify a group id");
        }
        return group;
    }

    /** @throws InvalidRequestException for a member id that cannot be one */
    static String requireMember(@Nullable String memberId) {
        if (memberId == null || memberId.isEmpty() || memberId.length() > LONGEST_MEMBER_ID) {
            throw new InvalidRequestException("The member id must have 1 to " + LONGEST_MEMBER_ID + " characters");
        }
        return memberId;
    }

    @Override
    public void close() {
        partitions.close();
    }
}
