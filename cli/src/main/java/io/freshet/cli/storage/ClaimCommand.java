// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.cli.output.Printing;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataFormat;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.StoreClaim;
import io.freshet.recovery.StoreClaim.Outcome;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet storage claim}: says whose an object store is, where a start does not decide that by itself. */
@Command(
        name = "claim",
        description = {
            "Hands an object store to a cluster, or accepts that objects in it are lost.",
            "Shows whose the store is and what it holds. Changes that only if the words for it are given: --from for a",
            "store that belongs to another cluster, --accept-loss for one that is not what the cluster left there.",
            "No node may run on the store meanwhile. May be repeated.",
            "Exit code 0: the store is the cluster's, 1: nothing was changed, a word is missing, 2: could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ClaimCommand implements Callable<Integer> {
    private static final int NOTHING_CHANGED = 1;
    private static final int COULD_NOT_RUN = 2;

    @Mixin
    Printing print;

    @Mixin
    StoreOption storeOption;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "The cluster that is to own the store (default: that of --config's metadata directory).")
    @Nullable
    String clusterId;

    @Option(names = "--from", paramLabel = "ID", description = "The cluster that owns the store and gives it up.")
    @Nullable
    String from;

    @Option(
            names = "--accept-loss",
            paramLabel = "OBJECT",
            description =
                    "Objects with ids up to this one may be missing, and nobody asks for them at a start; 0: none is.")
    @Nullable
    Long acceptLoss;

    @SuppressWarnings("NullAway.Init")
    ClaimCommand() {}

    /** The JSON document. */
    record Report(
            String store,
            @Nullable String oldOwner,
            String newOwner,
            long lossAcceptedTo,
            int objects,
            boolean hasMoreObjects,
            boolean changed) {}

    @Override
    public Integer call() {
        try {
            try (OpenStore store = OpenStore.open(storeOption.required())) {
                return claim(store, newOwner());
            }
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INTERNAL) {
                throw e;
            }
            print.progress("freshet: " + e.getMessage());
            return COULD_NOT_RUN;
        }
    }

    private String newOwner() {
        if (clusterId != null) {
            if (!clusterId.matches("[A-Za-z0-9_-]{1,100}")) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "'" + clusterId + "' is no cluster id; take it from the refused start's message");
            }
            return clusterId;
        }
        if (storeOption.config == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No cluster is named; give --cluster-id ID, or --config FILE of one of its nodes");
        }
        return MetadataFormat.clusterId(
                ServerConfig.load(storeOption.config, Map.of()).metadataDirectory());
    }

    private int claim(OpenStore store, String newOwner) {
        StoreClaim claim = StoreClaim.prepare(store, new StoreClaim.Request(newOwner, from, acceptLoss));
        describe(store, claim, newOwner);
        Outcome outcome = claim.apply();
        print.text(result(outcome, claim, newOwner));
        print.json(new Report(
                store.describe(),
                claim.oldOwner().orElse(null),
                newOwner,
                claim.lossAcceptedTo(),
                claim.objects().size(),
                claim.hasMoreObjects(),
                outcome == Outcome.CHANGED));
        return outcome == Outcome.CHANGED || outcome == Outcome.UNCHANGED ? 0 : NOTHING_CHANGED;
    }

    private void describe(OpenStore store, StoreClaim claim, String newOwner) {
        boolean isAll = !claim.hasMoreObjects();
        print.text("Object store %s", store.describe());
        print.text(
                "  belongs to: %s", claim.oldOwner().map(id -> "cluster " + id).orElse("nobody that it names"));
        print.text("  is to belong to: cluster %s", newOwner);
        print.text(
                "  holds: %s%d objects%s",
                isAll ? "" : "more than ",
                claim.objects().size(),
                claim.objects().stream().mapToLong(ObjectStat::modifiedAtMs).max().stream()
                        .mapToObj(ms -> (isAll ? ", the newest" : ", one") + " written at " + Instant.ofEpochMilli(ms))
                        .findFirst()
                        .orElse(""));
    }

    private static String result(Outcome outcome, StoreClaim claim, String newOwner) {
        String oldOwner = claim.oldOwner().orElse("");
        long accepted = claim.lossAcceptedTo();
        String owner = "cluster " + newOwner
                + (accepted == 0 ? "" : ", which accepts that objects up to " + accepted + " may be missing");
        return switch (outcome) {
            case CHANGED -> "Done: the store belongs to " + owner + ".";
            case UNCHANGED -> "It is so already: the store belongs to " + owner + ".";
            case NEEDS_FROM ->
                "Nothing was changed. What cluster " + oldOwner
                        + " has in the store is lost to it, and deleted in time. If no node of it runs or will be started again, repeat with: --from "
                        + oldOwner;
            case NEEDS_ACCEPT_LOSS ->
                "Nothing was changed. A start claims a store that names nobody by itself, if it holds what the cluster knows. If it was refused, and what is missing is lost for good, repeat with the --accept-loss that it named";
        };
    }
}
