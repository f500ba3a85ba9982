// SPDX-License-Identifier: Apache-2.0
package io.freshet.link;

import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.link.admin.LinkCommands;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.copy.CopyManager;
import io.freshet.link.cutover.CutoverService;
import io.freshet.link.digest.DigestService;
import io.freshet.link.feed.Feeds;
import io.freshet.link.follow.FollowManager;
import io.freshet.link.forward.LinkedWrites;
import io.freshet.link.schemas.SchemaFollower;
import io.freshet.link.schemas.SourceRegistries;
import io.freshet.link.source.SettingsCipher;
import io.freshet.link.source.Sources;
import io.freshet.link.state.LinkStore;
import io.freshet.link.topics.TopicAdministration;
import java.util.ArrayList;
import java.util.List;

/** Cluster linking: creates its parts, and starts and stops them. */
public final class LinkFeature implements Feature {
    private final LinkContext context;

    /** Closed in reverse order. */
    private final List<LinkPart> parts = new ArrayList<>();

    private LinkFeature(FeatureContext broker) {
        SettingsCipher sealing = SettingsCipher.of(broker.config());
        context = new LinkContext(broker, new LinkStore(broker.metadata()), new Sources(sealing::open));
        FollowManager following = new FollowManager(context);
        parts.add(new CopyManager(context));

        parts.add(new LinkedWrites(context));
        parts.add(following);
        parts.add(new TopicAdministration(context));
        parts.add(new Feeds(context));
        parts.add(new DigestService(context));
        SourceRegistries registries = new SourceRegistries(context, sealing);
        SchemaFollower schemas = new SchemaFollower(context, registries);
        parts.add(schemas);
        CutoverService cutover = new CutoverService(context, following.groups(), schemas);
        parts.add(cutover);
        parts.add(new LinkCommands(context, sealing, registries, cutover));
    }

    public static Feature start(FeatureContext broker) {
        return new LinkFeature(broker);
    }

    @Override
    public void onServing(BrokerStatus status) {
        parts.forEach(LinkPart::onServing);
    }

    @Override
    public void close() {
        for (int i = parts.size() - 1; i >= 0; i--) {
            parts.get(i).close();
        }
        context.sources().close();
    }
}
