// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.SimStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A broker's configuration of its storage locations, which each process reads at startup. */
final class Settings {
    private SimStore store;
    private List<String> lanes;
    private Set<String> discarded = Set.of();
    private Optional<String> rememberedOwner = Optional.empty();

    Settings(SimStore store, List<String> lanes) {
        this.store = store;
        this.lanes = lanes;
    }

    SimStore store() {
        return store;
    }

    void store(SimStore wanted) {
        store = wanted;
    }

    /** Whose the store was at the last start; empty if there was none. */
    Optional<String> rememberedOwner() {
        return rememberedOwner;
    }

    void rememberOwner(String clusterId) {
        rememberedOwner = Optional.of(clusterId);
    }

    /** The confirmation strings of the block WALs that the operator discards. */
    Set<String> discarded() {
        return discarded;
    }

    void discarded(Set<String> words) {
        discarded = words;
    }

    /** Names of the WAL lanes, the default first. */
    List<String> lanes() {
        return lanes;
    }

    void lanes(List<String> wanted) {
        lanes = wanted;
    }
}
