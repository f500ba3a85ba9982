// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.cost.CostFeature;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.link.LinkFeature;
import io.freshet.broker.registry.RegistryFeature;
import io.freshet.broker.table.TablesFeature;
import io.freshet.broker.zones.ZonesFeature;
import io.freshet.common.runtime.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The features of a broker. No other class of the server refers to one. Used by the thread that starts and stops the server. */
final class Features implements AutoCloseable {
    /** Started in this order, and closed in reverse. */
    private static final List<Function<FeatureContext, Feature>> ALL = List.of(
            CostFeature::start, RegistryFeature::start, LinkFeature::start, TablesFeature::start, ZonesFeature::start);

    private final List<Feature> started = new ArrayList<>();
    private final OpenedParts opened = new OpenedParts();

    /** Returns when the features' metadata listeners have seen the current image, so that their guards and policies are in effect. */
    void start(FeatureContext context) {
        for (Function<FeatureContext, Feature> factory : ALL) {
            Feature feature = factory.apply(context);
            started.add(opened.add(feature.getClass().getSimpleName(), feature));
        }
        CompletableFuture<Boolean> isLoaded = new CompletableFuture<>();
        context.metadata().addListener((delta, image) -> isLoaded.complete(true));
        Waiting.on("Loading the metadata of features", MetadataWiring.QUORUM_TIMEOUT, isLoaded);
    }

    void onServing() {
        started.forEach(Feature::onServing);
    }

    /** Idempotent. */
    @Override
    public void close() {
        opened.close();
    }
}
