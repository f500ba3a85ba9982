// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts the installed features in order, and closes them in reverse. Used by the thread that starts and stops the server. */
final class Features implements AutoCloseable {
    private final List<Feature> started = new ArrayList<>();
    private final OpenedParts opened = new OpenedParts();

    /** Returns when the features' metadata listeners have seen the current image, so that their guards and policies are in effect. */
    void start(FeatureContext context) {
        for (FeatureDefinition definition : InstalledFeatures.ALL) {
            Feature feature = definition.start(context);
            started.add(opened.add(feature.getClass().getSimpleName(), feature));
        }
        CompletableFuture<Boolean> isLoaded = new CompletableFuture<>();
        context.metadata().addListener((delta, image) -> isLoaded.complete(true));
        Waiting.on("Loading the metadata of features", MetadataWiring.QUORUM_TIMEOUT, isLoaded);
    }

    void onServing(BrokerStatus status) {
        started.forEach(feature -> feature.onServing(status));
    }

    /** Idempotent. */
    @Override
    public void close() {
        opened.close();
    }
}
