// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.registry;

import io.freshet.broker.config.RegistryAccess;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.registry.store.BucketBackedStore;
import io.freshet.common.registry.RegistryEngine;
import io.freshet.common.registry.RegistryHost;
import io.freshet.common.table.TableEngines;

/** Serves the schema registry to HTTP clients and to the other features. Thread-safe. */
public final class RegistryFeature implements Feature {
    private final LazyRegistry registry;

    private RegistryFeature(LazyRegistry registry) {
        this.registry = registry;
    }

    public static Feature start(FeatureContext context) {
        LazyRegistry registry = new LazyRegistry(() -> open(context));
        context.registry().serveWith(registry::handle);
        context.endpoints()
                .registry()
                .serveWith(new HttpBinding(
                        context.registry(),
                        RegistryAccess.of(context.config()),
                        context.services().clock(),
                        context.services().meters()));
        return new RegistryFeature(registry);
    }

    private static LazyRegistry.Opened open(FeatureContext context) {
        RegistryEngine engine = TableEngines.registry();
        FeatureContext.Services services = context.services();
        BucketBackedStore store = BucketBackedStore.open(context);
        try {
            return new LazyRegistry.Opened(
                    engine.open(new RegistryHost(store, context.registry(), services.clock(), services.meters())),
                    store::close);
        } catch (RuntimeException | LinkageError e) {
            store.close();
            throw e;
        }
    }

    @Override
    public void close() {
        registry.close();
    }
}
