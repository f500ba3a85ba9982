// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.quota;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.quota.ClientQuotas;
import io.freshet.broker.quota.QuotaRouter;
import io.freshet.broker.quota.Usage;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** Quotas are limits per leader, so a proxy counts records against the quotas on their owner. Thread-safe. */
public final class OwnerQuotas implements ZonePart, QuotaRouter {
    private final ZoneContext context;
    private final UsageReports reports;

    private OwnerQuotas(ZoneContext context, UsageReports reports) {
        this.context = context;
        this.reports = reports;
    }

    public static ZonePart start(ZoneContext context) {
        FeatureContext broker = context.broker();
        ClientQuotas quotas = broker.endpoints().quotas();
        OwnerQuotas part = new OwnerQuotas(
                context,
                new UsageReports(context.calls(), broker.services().scheduler(), quotas::record, quotas::secondsOf));
        quotas.route(part);
        return part;
    }

    @Override
    public int ownerOf(String topic, Uuid topicId, int partition) {
        if (!context.routes().isEnabled()) {
            return LOCAL;
        }
        TopicsImage topics = context.broker().metadata().image().topics();
        TopicImage known = topicId.equals(Uuid.ZERO_UUID) ? topics.getTopic(topic) : topics.getTopic(topicId);
        PartitionRegistration led = known == null ? null : known.partitions().get(partition);
        return led == null
                        || !led.hasLeader()
                        || led.leader == context.broker().config().nodeId()
                ? LOCAL
                : led.leader;
    }

    @Override
    public CompletableFuture<Integer> record(int ownerId, Usage usage) {
        return reports.record(ownerId, usage);
    }

    @Override
    public void close() {
        reports.close();
    }
}
