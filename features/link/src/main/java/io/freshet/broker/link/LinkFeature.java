// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link;

import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.link.admin.LinkCommands;
import io.freshet.broker.link.context.LinkContext;
import io.freshet.broker.link.context.LinkPart;
import io.freshet.broker.link.copy.Copying;
import io.freshet.broker.link.cutover.CutoverService;
import io.freshet.broker.link.digest.DigestService;
import io.freshet.broker.link.feed.Feeds;
import io.freshet.broker.link.follow.Following;
import io.freshet.broker.link.forward.LinkedWrites;
import io.freshet.broker.link.schemas.SchemaFollowing;
import io.freshet.broker.link.schemas.SourceRegistries;
import io.freshet.broker.link.source.Sealing;
import io.freshet.broker.link.source.Sources;
import io.freshet.broker.link.state.LinkStore;
import io.freshet.broker.link.topics.TopicAdministration;
import java.util.ArrayList;
import java.util.List;

/** Cluster linking: creates its parts, and starts and stops them. */
public final class LinkFeature implements Feature {
    private final LinkContext context;

    /** Closed in reverse order. */
    private final List<LinkPart> parts = new ArrayList<>();

    private LinkFeature(FeatureContext broker) {
        Sealing sealing = Sealing.of(broker.config());
        context = new LinkContext(broker, new LinkStore(broker.metadata()), new Sources(sealing::open));
        Following following = new Following(context);
        parts.add(new Copying(context));

        parts.add(new LinkedWrites(context));
        parts.add(following);
        parts.add(new TopicAdministration(context));
        parts.add(new Feeds(context));
        parts.add(new DigestService(context));
        SourceRegistries registries = new SourceRegistries(context, sealing);
        SchemaFollowing schemas = new SchemaFollowing(context, registries);
        parts.add(schemas);
        CutoverService cutover = new CutoverService(context, following.groups(), schemas);
        parts.add(cutover);
        parts.add(new LinkCommands(context, sealing, registries, cutover));
    }

    public static Feature start(FeatureContext broker) {
        return new LinkFeature(broker);
    }

    @Override
    public void onServing() {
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
