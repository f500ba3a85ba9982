// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The disks that are nearly full. Thread-safe; never blocks. */
public interface LowDisks {
    /** @param directory one of the node's directories on the disk */
    record Disk(int nodeId, String directory, long freeBytes) {}

    List<Disk> ofThisNode();

    /** Those of the voters that are not brokers. Completes within seconds, and omits the voters that do not respond. */
    CompletableFuture<List<Disk>> ofControllers();
}
