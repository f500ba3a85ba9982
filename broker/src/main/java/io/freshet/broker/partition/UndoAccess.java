// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.command.UndoCommandTypes.Keep;
import io.freshet.metadata.command.UndoCommandTypes.MoveStart;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoState;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * How partitions reach the undo entries of the quorum.
 *
 * @param defaults this broker's retention for topics that set none
 * @param keep completes with false if the records are not kept
 */
public record UndoAccess(
        Supplier<UndoState> state,
        Supplier<RetentionLimits> defaults,
        Function<Keep, CompletableFuture<Boolean>> keep,
        BooleanSupplier allowsDeferredTrims,
        Function<MoveStart, CompletableFuture<?>> moveStart) {
    static final UndoAccess NONE = new UndoAccess(
            () -> UndoState.NONE,
            UndoState.NONE::defaults,
            request -> CompletableFuture.completedFuture(false),
            () -> false,
            CompletableFuture::completedFuture);

    /** @param configs returns the defaults for a topic that does not exist */
    public static UndoAccess of(MetadataNode metadata, Function<String, LogConfig> configs) {
        return new UndoAccess(
                metadata::undo,
                () -> limits(configs.apply("")),
                request -> FreshetVersion.of(metadata.image()) < FreshetVersion.UNDO
                        ? CompletableFuture.completedFuture(false)
                        : metadata.controller().submit(UndoCommandTypes.KEEP_RECORDS, request),
                () -> FreshetVersion.of(metadata.image()) >= FreshetVersion.ERASURE,
                request -> metadata.controller().submit(UndoCommandTypes.MOVE_START, request));
    }

    public static RetentionLimits limits(LogConfig config) {
        return new RetentionLimits(config.retentionMs, config.retentionSize, config.delete);
    }
}
