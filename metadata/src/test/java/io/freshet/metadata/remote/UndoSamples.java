// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.metadata.command.CommandType.Done;
import io.freshet.metadata.command.UndoCommandTypes;
import io.freshet.metadata.remote.CommandSamples.Sample;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The {@link CommandSamples} of undo. */
final class UndoSamples extends DrawnValues {
    UndoSamples(Random random) {
        super(random);
    }

    List<Sample<?, ?>> all() {
        return List.of(
                new Sample<>(
                        UndoCommandTypes.CONFIRM_UPLOADED,
                        list(() -> new UndoCommandTypes.Uploaded(
                                uuid(), random.nextInt(), random.nextInt(), random.nextBoolean())),
                        Done.DONE),
                new Sample<>(
                        UndoCommandTypes.UNDELETE_TOPIC,
                        new UndoCommandTypes.Undelete(uuid(), text(), uuid()),
                        Done.DONE),
                new Sample<>(
                        UndoCommandTypes.KEEP_RECORDS,
                        new UndoCommandTypes.Keep(
                                random.nextLong(),
                                random.nextInt(),
                                random.nextLong(),
                                random.nextLong(),
                                random.nextBoolean(),
                                limits()),
                        random.nextBoolean()),
                new Sample<>(
                        UndoCommandTypes.RESTORE_RECORDS,
                        new UndoCommandTypes.Restore(uuid(), limits()),
                        list(() ->
                                new UndoCommandTypes.Restored(random.nextInt(), random.nextLong(), random.nextLong()))),
                new Sample<>(
                        UndoCommandTypes.MOVE_START,
                        new UndoCommandTypes.MoveStart(
                                random.nextLong(), random.nextInt(), random.nextLong(), random.nextLong()),
                        Done.DONE),
                new Sample<>(
                        UndoCommandTypes.REPORT_HELD,
                        list(() -> new Lowered("t", random.nextLong(), Map.of(1, 2L))),
                        Done.DONE),
                new Sample<>(UndoCommandTypes.RELEASE_OLDEST, random.nextLong(), random.nextLong()),
                new Sample<>(UndoCommandTypes.PURGE, list(this::uuid), Done.DONE),
                new Sample<>(UndoCommandTypes.REPORT_RETENTION, limits(), Done.DONE));
    }

    private RetentionLimits limits() {
        return new RetentionLimits(random.nextLong(), random.nextLong(), random.nextBoolean());
    }
}
