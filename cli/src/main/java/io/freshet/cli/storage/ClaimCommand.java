// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.broker.config.ServerConfig;
import io.freshet.command.output.CommandOutput;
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

/** {@code freshet storage claim}: sets the owner of an object store when startup does not determine it automatically. */
@Command(
        name = "claim",
        description = {
            "Assigns an object store to a cluster, or accepts the loss of objects in it.",
            "Shows the owner and the contents of the store. A change requires explicit confirmation: --from if the"
                    + " store belongs to another cluster, or --accept-loss if it does not contain what the cluster"
                    + " wrote to it.",
            "Stop all nodes that use the store first. It is safe to run the command again.",
            "Exit codes: 0 the store belongs to the cluster, 1 nothing changed because --from or --accept-loss is"
                    + " required, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = ClaimCommand.COULD_NOT_RUN)
final class ClaimCommand implements Callable<Integer> {
    private static final int NOTHING_CHANGED = 1;
    static final int COULD_NOT_RUN = 2;

    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption storeOption;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "The ID of the new owner (default: the cluster ID in the metadata directory of --config).")
    @Nullable
    String clusterId;

    @Option(
            names = "--from",
            paramLabel = "ID",
            description = "The ID of the cluster that currently owns the store and will lose it.")
    @Nullable
    String from;

    @Option(
            names = "--accept-loss",
            paramLabel = "OBJECT",
            description =
                    "Accept that objects with IDs up to this one may be missing, and skip them in the startup check;"
                            + " 0 means that none is missing.")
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
                        "'" + clusterId + "' is not a valid cluster ID; use the ID from the startup error message");
            }
            return clusterId;
        }
        if (storeOption.config == null) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "No cluster is specified; use --cluster-id ID, or --config FILE with the configuration of one of"
                            + " its nodes");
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
                "  current owner: %s",
                claim.oldOwner().map(id -> "cluster " + id).orElse("none"));
        print.text("  new owner: cluster %s", newOwner);
        print.text(
                "  contents: %s%d objects%s",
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
            case UNCHANGED -> "No change is needed: the store already belongs to " + owner + ".";
            case NEEDS_FROM ->
                "Nothing was changed. Cluster " + oldOwner
                        + " would lose its data in this store, and that data would eventually be deleted. If none of"
                        + " its nodes is running or will be restarted, retry with: --from "
                        + oldOwner;
            case NEEDS_ACCEPT_LOSS ->
                "Nothing was changed. At startup, a node automatically claims a store that has no owner if the store"
                        + " contains the cluster's objects. If startup failed and the missing objects are permanently"
                        + " lost, retry with the --accept-loss value from the error message";
        };
    }
}
