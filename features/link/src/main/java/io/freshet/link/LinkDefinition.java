// SPDX-License-Identifier: Apache-2.0
package io.freshet.link;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.MetricGroup;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.link.cli.LinkCommand;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/** Copies topics from another cluster, and moves their clients. */
public final class LinkDefinition implements FeatureDefinition {
    public static final String LINK_SECRET = "link.secret";

    @Override
    public Feature start(FeatureContext context) {
        return LinkFeature.start(context);
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        keys.define(
                LINK_SECRET,
                ConfigDef.Type.PASSWORD,
                null,
                LOW,
                "The secret from which brokers derive the key that encrypts the credentials of cluster links. It must be"
                        + " the same on all brokers. If it is not set, brokers generate a key, share it with each other"
                        + " and store it in their metadata directories. Set it if all brokers can lose their disks at once.");
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(LinkCommand.class);
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(MetricGroup.of("Cluster links", """
                freshet_link_topics | link, phase | Linked topics by phase. The active broker with the lowest ID reports all link gauges
                freshet_link_problems | link | Problems that `freshet link status` lists
                freshet_link_lag_records | link, topic | Offsets of the source that are not copied yet; absent while unknown
                freshet_link_lag_seconds | link, topic | Time since the copy last had all records of the source
                freshet_link_feed_lag_records | link, topic | Offsets of a switched topic that the source does not have yet; absent while unknown
                freshet_link_forwarded_records_total | link | Records that this broker forwarded and the source acknowledged
                freshet_link_forwarded_bytes_total | link | Bytes of those records, as their producers sent them
                freshet_link_forward_errors_total | link | Batches that this broker failed to forward, or that the source rejected
                freshet_link_held_requests_total | | Produce requests that waited on this broker during a switch, a return or a backlog of forwarded writes
                """));
    }
}
