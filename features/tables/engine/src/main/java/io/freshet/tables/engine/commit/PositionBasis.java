// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.util.List;
import org.apache.iceberg.DeleteFile;

/**
 * What the position deletes of a commit depend on.
 *
 * @param snapshotId in which the positions were found
 * @param superseded delete files whose positions the new deletion vectors contain
 */
public record PositionBasis(long snapshotId, List<DeleteFile> superseded) {
    public PositionBasis {
        superseded = List.copyOf(superseded);
    }
}
