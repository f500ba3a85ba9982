// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.registry.RegistryStore.View;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.QuorumWorld;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Uses one process's store as the registry does: it reads a view, decides, commits, and starts over after a conflict. */
record RegistryClient(
        QuorumWorld world, NodeRun run, RegistryStore store, RegistryLedger ledger, RegistrySabotage sabotage) {
    private static final String LAST_ID = "last-id";

    static String idKey(long id) {
        return "id/" + id;
    }

    /** @param request makes the commits of two requests differ */
    static List<Change> registration(long id, String schema, long request) {
        return List.of(
                new Change(LAST_ID, Long.toString(id)),
                new Change(idKey(id), schema),
                new Change("schema/" + schema, Long.toString(id)),
                new Change("request", Long.toString(request)));
    }

    CompletableFuture<Void> register(String schema, long request) {
        try (View view = view()) {
            String known = view.get("schema/" + schema);
            if (known != null) {
                ledger.returned(Long.parseLong(known), schema);
                return CompletableFuture.completedFuture(null);
            }
            String last = view.get(LAST_ID);
            long id = last == null ? 1 : Long.parseLong(last) + 1;
            return commit(view.revision(), registration(id, schema, request)).thenCompose(isCommitted -> {
                if (!isCommitted) {
                    return register(schema, request);
                }
                ledger.assigned(id, schema);
                return CompletableFuture.completedFuture(null);
            });
        }
    }

    CompletableFuture<Void> delete(long id) {
        try (View view = view()) {
            String schema = view.get(idKey(id));
            if (schema == null) {
                return CompletableFuture.completedFuture(null);
            }
            ledger.returned(id, schema);
            ledger.deletionRequested(id);
            return commit(view.revision(), List.of(new Change(idKey(id), null), new Change("schema/" + schema, null)))
                    .thenAccept(isCommitted -> {
                        if (isCommitted) {
                            world.counts.add("schema is deleted");
                            ledger.deleted(id);
                        }
                    });
        }
    }

    /** Catches up, and reads every ID that was acknowledged before the call. */
    CompletableFuture<Void> readAll() {
        Consumer<Function<String, @Nullable String>> check = ledger.promises("on node " + run.id());
        CompletableFuture<Void> caughtUp =
                sabotage == RegistrySabotage.NO_BARRIER ? CompletableFuture.completedFuture(null) : store.catchUp();
        return caughtUp.thenRun(() -> {
            try (View view = view()) {
                check.accept(view::get);
            }
        });
    }

    private CompletableFuture<Boolean> commit(long revision, List<Change> changes) {
        return store.commit(revision, changes).thenApply(isCommitted -> {
            try (View view = view()) {
                if (view.revision() <= revision) {
                    throw new IllegalStateException("A commit has completed, but the revision is still " + revision);
                }
            }
            world.counts.add(isCommitted ? "registry commit" : "registry conflict");
            return isCommitted || sabotage == RegistrySabotage.CONFLICT_IS_SUCCESS;
        });
    }

    private View view() {
        View view = store.view();
        ledger.visible(view.revision());
        return view;
    }
}
