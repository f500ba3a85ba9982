// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.slot.SlotPlace;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a replicated WAL can end at a slot that no replica has supplied, for the takeover and for {@code storage repair}. An
 * acknowledged slot was confirmed by a pair of the marked replicas, so every such pair must be ruled out. wal/design/replicated-wal.pml
 * checks the rule. It does no I/O.
 *
 * @param responses of the marked replicas, by node ID
 */
public record EndProof(Map<Integer, Response> responses) {
    /** The command that lists all blocked WALs. */
    public static final String END_WALS = "bin/freshet storage end-wal --http HOST:PORT";

    /** Begins the part of {@link #remedy(String)} that is of no use to whoever reads it over HTTP. */
    public static final String WITHOUT_HTTP = ". If no broker has an HTTP listener";

    /** A {@link Replica.Standing}, or why there is none. The names are values in {@code /api/storage/wals/copies}. */
    public enum Response {
        CURRENT,
        VERIFIED,
        RESTARTED,
        LOST,
        /** The node is neither a voter nor a registered broker. */
        REMOVED,
        /** The node may still hold the slot. */
        UNAVAILABLE;

        public static Response of(Replica.Standing standing) {
            return switch (standing) {
                case CURRENT -> CURRENT;
                case VERIFIED -> VERIFIED;
                case RESTARTED -> RESTARTED;
                case LOST -> LOST;
            };
        }

        public static Response of(FreshetException failure) {
            return SlotPlace.isFinal(failure) ? REMOVED : UNAVAILABLE;
        }
    }

    /** Whether a takeover ends the WAL at the slot. Unless the proof is certain, it first waits briefly for the other replica. */
    public boolean isComplete() {
        return isCertain() || isInEveryPair(Response.CURRENT, Response.VERIFIED);
    }

    /** Whether the slot cannot have been acknowledged. One disk may have lost it, but then the other one of its pair would have it. */
    boolean isCertain() {
        return isInEveryPair(Response.CURRENT) || (absent().isEmpty() && count(Response.LOST) <= 1);
    }

    /** Whether the proof is complete once the restarted replicas have verified their stamps. */
    boolean mayComplete() {
        return isInEveryPair(Response.CURRENT, Response.VERIFIED, Response.RESTARTED);
    }

    private boolean isInEveryPair(Response... kinds) {
        return responses.size() - count(kinds) < WalPlacement.EXPRESS_QUORUM;
    }

    List<Integer> absent() {
        return Stream.of(Response.UNAVAILABLE, Response.REMOVED)
                .flatMap(kind -> nodes(kind).stream())
                .toList();
    }

    /** The unavailable nodes that may hold the only copy of a slot. A takeover waits for them even if a loss is accepted. */
    public List<Integer> awaited() {
        return hasTwoIntactDisks() ? List.of() : nodes(Response.UNAVAILABLE);
    }

    /** What an operator can do if the WAL cannot end at the slot with this key. */
    public String remedy(String slotKey) {
        return remedy() + WITHOUT_HTTP + ", accept the loss for this WAL with: bin/freshet storage end-wal " + slotKey
                + " --accept-loss --bucket URI";
    }

    public String remedy() {
        List<Integer> unavailable = nodes(Response.UNAVAILABLE);
        String endWals = "run " + END_WALS + ", which lists all blocked WALs and how to resolve them";
        if (!awaited().isEmpty()) {
            return howToStopWaiting() + ". If disks are lost, also " + endWals;
        }
        if (!unavailable.isEmpty()) {
            return "Start " + describe(unavailable)
                    + ", even on an empty disk. To keep the records on the two intact disks without that, " + endWals;
        }
        return "If the disks cannot be brought back, " + endWals;
    }

    public String howToStopWaiting() {
        return "Start " + describe(awaited()) + ", which may hold the only copies of acknowledged records."
                + " If a disk is permanently lost, start its node on an empty one, or remove the node: "
                + awaited().stream()
                        .map(id -> "bin/kafka-cluster.sh unregister --bootstrap-server HOST:PORT --id " + id)
                        .collect(Collectors.joining("; "))
                + " (for a voter, or if no broker is running, see docs/operations/restore.md#lost-replicas)";
    }

    static String describe(List<Integer> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream().map(String::valueOf).collect(Collectors.joining(" and "));
    }

    public boolean hasTwoIntactDisks() {
        return count(Response.CURRENT, Response.VERIFIED, Response.RESTARTED) >= WalPlacement.EXPRESS_QUORUM;
    }

    private int count(Response... kinds) {
        return Stream.of(kinds).mapToInt(kind -> nodes(kind).size()).sum();
    }

    private List<Integer> nodes(Response kind) {
        return responses.keySet().stream()
                .filter(id -> responses.get(id) == kind)
                .sorted()
                .toList();
    }
}
