// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.schemas.access.BuiltInRegistry;
import io.freshet.schemas.access.RegistryAccess;
import io.freshet.schemas.api.RegistryEngine;
import io.freshet.schemas.api.RegistryHost;
import io.freshet.schemas.store.BucketBackedStore;

/** Serves the schema registry to HTTP clients and to the other features. Thread-safe. */
public final class RegistryFeature implements Feature {
    private final LazyRegistry registry;

    private RegistryFeature(LazyRegistry registry) {
        this.registry = registry;
    }

    public static Feature start(FeatureContext context) {
        context.shared().provide(BuiltInRegistry.class, new BuiltInRegistry());
        LazyRegistry registry = new LazyRegistry(() -> open(context));
        BuiltInRegistry.of(context).serveWith(registry::handle);
        context.endpoints()
                .registry()
                .serveWith(new HttpBinding(
                        BuiltInRegistry.of(context),
                        RegistryAccess.of(context.config()),
                        context.services().clock(),
                        context.services().meters()));
        return new RegistryFeature(registry);
    }

    private static LazyRegistry.Opened open(FeatureContext context) {
        RegistryEngine engine = RegistryEngine.load();
        FeatureContext.Services services = context.services();
        BucketBackedStore store = BucketBackedStore.open(context);
        try {
            return new LazyRegistry.Opened(
                    engine.open(
                            new RegistryHost(store, BuiltInRegistry.of(context), services.clock(), services.meters())),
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
