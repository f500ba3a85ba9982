// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.WalSettings;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.objectstore.FencingStore;
import io.freshet.server.StorageWiring.OpenedStore;
import io.freshet.server.lifecycle.BackgroundOpen;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A start that waits for all checks of the store. */
final class BlockingStoreStart implements StoreStart {
    private final Parts parts;
    private final BackgroundOpen<OpenedStore> early;
    private volatile @Nullable FencingStore store;
    private @Nullable StoreAdmission admission;

    BlockingStoreStart(Parts parts) {
        this.parts = parts;
        this.early =
                BackgroundOpen.start("freshet-start-store", () -> parts.wiring().openStore(parts.mayFormat()));
        parts.opened().add("object store of a failed start", early);
        parts.opened().add("wait for the object store", parts.wiring()::stopRetrying);
    }

    @Override
    public Optional<MirrorSettings> prepare() {
        OpenedStore found = parts.opened().add("object store", early.take());
        StoreAdmission checks = new StoreAdmission(parts.config(), parts.runtime(), parts.wiring(), found);
        store = found.store();
        admission = checks;
        return parts.wiring().retried(() -> parts.home().prepare(found.store(), checks, parts.mayFormat()));
    }

    @Override
    public StoreMark admit(MetadataNode metadata, WalSettings wal) {
        StoreMark mark = Objects.requireNonNull(admission).admit(metadata);
        VerifiedStoreFile.of(parts.config()).set(DeferredStoreStart.suits(wal));
        return mark;
    }

    @Override
    public FencingStore store() {
        return Objects.requireNonNull(store);
    }

    @Override
    public Optional<FreshetException> obstacle() {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<FreshetException> rejection() {
        return new CompletableFuture<>();
    }

    @Override
    public Optional<String> fencingProblem() {
        return store().problem();
    }
}
