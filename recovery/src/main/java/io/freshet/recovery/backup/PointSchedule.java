// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Decides which points to keep. Ages are relative to the newest point, so nothing expires while no point is written. */
final class PointSchedule {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private PointSchedule() {}

    /**
     * A point is current until the next one. This keeps those that were current during the last hour, at a full hour of the last day or
     * at midnight UTC, back to the one that was current {@code keep} ago.
     *
     * @param points oldest first, like the result
     */
    static List<BackupPoint> expired(List<BackupPoint> points, Duration keep) {
        List<BackupPoint> expired = new ArrayList<>();
        for (int i = 0; i < points.size() - 1; i++) {
            long supersededMs = points.get(i + 1).timeMs();
            long ageMs = points.get(points.size() - 1).timeMs() - supersededMs;
            long periodMs = ageMs < DAY_MS ? HOUR_MS : DAY_MS;
            boolean isOldest = expired.size() == i;
            boolean isThinned = ageMs >= HOUR_MS && points.get(i).timeMs() / periodMs == supersededMs / periodMs;
            if (ageMs >= keep.toMillis() || (isThinned && !isOldest)) {
                expired.add(points.get(i));
            }
        }
        return expired;
    }
}
