// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.broker.health.Problem;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.FencingStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports the stores that fail the fencing check, even while no write waits for them. Thread-safe. */
public record FencingHealth(
        WalSettings settings, Supplier<Optional<String>> main, Function<String, FencingStore> walStores) {
    public List<Problem> problems() {
        String advice =
                "Make the store, and any proxy in front of it, support conditional writes again. Do not stop a broker until then. See docs/operations/object-store.md#the-fencing-check";
        List<String> stopping = stopping();
        return Stream.concat(main.get().stream(), failures(settings.uris().all()).stream())
                .distinct()
                .map(what -> stopping.contains(what)
                        ? Problem.unready("fencing", what, advice)
                        : Problem.error("fencing", what, advice))
                .toList();
    }

    /** The failures that make the broker unready: as in {@link WalWiring#problems}, those that stop its S3 WAL or its default WAL. */
    private List<String> stopping() {
        List<String> problems = new ArrayList<>();
        if (settings.runs(WalKeys.S3) && !settings.isReplicatedByDefault()) {
            List<String> uris = settings.urisOf(WalKeys.S3);
            problems.addAll(uris.isEmpty() ? main.get().stream().toList() : failures(uris));
        }
        if (settings.defaultLane().equals(WalKeys.EXPRESS)) {
            List<String> failures = failures(settings.urisOf(WalKeys.EXPRESS));
            if (WalPlacement.EXPRESS_STORES - failures.size() < WalPlacement.EXPRESS_QUORUM) {
                problems.addAll(failures);
            }
        }
        return problems;
    }

    private List<String> failures(List<String> uris) {
        return uris.stream()
                .flatMap(uri -> walStores.apply(uri).problem().stream())
                .toList();
    }
}
