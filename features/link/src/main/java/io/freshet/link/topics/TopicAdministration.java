// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.follow.PurgeFailures;
import io.freshet.metadata.ClusterController;
import io.freshet.protocol.KafkaRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Connects the rules for linked topics to the broker. */
public final class TopicAdministration implements LinkPart {

    private final SourcePurges purges;

    public TopicAdministration(LinkContext context) {
        FeatureContext broker = context.broker();
        SourceCalls calls = new SourceCalls(context);
        purges = new SourcePurges(context, calls);
        ClusterController direct = broker.topics().controllers().direct();
        ClusterController guarded =
                new GuardedController(direct, new ReservedNames(context, calls), new TopicRules(context));
        broker.topics()
                .controllers()
                .use(request -> context.store().current().isEmpty() || isFromLink(broker, request) ? direct : guarded);
        broker.topics().partitions().writeRules().useDeleter(new LinkedDeleter(context, calls, purges));
        broker.endpoints()
                .peerRequests()
                .add(PurgeFailures.SUBJECT, request -> CompletableFuture.completedFuture(purges.failures()));
    }

    private static boolean isFromLink(FeatureContext broker, KafkaRequest request) {
        return AclScopes.LINK_CLIENT_ID.equals(request.header().clientId())
                && broker.endpoints()
                        .permissions()
                        .shows(request, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    @Override
    public void close() {
        purges.close();
    }
}
