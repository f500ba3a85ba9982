// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.cluster.FakeClocks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a nemesis can do on this machine.
 *
 * @param kinds the faults that were asked for and that can be made
 * @param namespaces where the run must take place; empty: anywhere
 * @param missing why others cannot be made
 */
record Abilities(Set<Disruption.Kind> kinds, Optional<Namespaces> namespaces, List<String> missing) {
    static final Abilities NONE = new Abilities(Set.of(), Optional.empty(), List.of());

    private static final Set<Disruption.Kind> OF_NETWORKS = EnumSet.of(Disruption.Kind.PARTITION, Disruption.Kind.SLOW);

    /** For the faults that the options list, or for all if they list none. */
    static Abilities of(CheckerOptions options) throws IOException, InterruptedException {
        Set<Disruption.Kind> wanted = options.kinds();
        EnumSet<Disruption.Kind> kinds =
                wanted.isEmpty() ? EnumSet.allOf(Disruption.Kind.class) : EnumSet.copyOf(wanted);
        if (options.zones().isEmpty()) {
            kinds.remove(Disruption.Kind.ROUTING);
        }
        if (options.racks().isEmpty()) {
            kinds.remove(Disruption.Kind.ZONE);
        }
        if (!options.canScale()) {
            kinds.remove(Disruption.Kind.SCALE);
        }
        kinds.removeIf(kind -> kind.needsExpress() && !options.isExpress());
        kinds.removeIf(kind -> kind.needsReplicas() && !options.isReplicated());
        List<String> missing = new ArrayList<>();
        if (kinds.stream().anyMatch(Disruption.Kind::needsReplicas)) {
            WalDisk.rejection().ifPresent(reason -> {
                kinds.removeIf(Disruption.Kind::needsReplicas);
                missing.add(reason);
            });
        }
        Optional<Namespaces> namespaces = Optional.empty();
        if (kinds.stream().anyMatch(Abilities::needsNamespaces)) {
            Namespaces.Permission permission = Namespaces.query();
            if (permission instanceof Namespaces.Permission.Granted granted) {
                namespaces = Optional.of(granted.namespaces());
            } else if (permission instanceof Namespaces.Permission.Rejected rejected) {
                kinds.removeIf(Abilities::needsNamespaces);
                missing.add(rejected.reason());
            }
        }
        if (kinds.contains(Disruption.Kind.CLOCK) && FakeClocks.rejection().isPresent()) {
            kinds.remove(Disruption.Kind.CLOCK);
            missing.add(FakeClocks.rejection().get());
        }
        return new Abilities(kinds, namespaces, missing);
    }

    private static boolean needsNamespaces(Disruption.Kind kind) {
        return OF_NETWORKS.contains(kind) || kind.needsReplicas();
    }
}
