// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The quorum's entry for a data object that is on the disks of nodes until it is copied to the object store; see storage/design/staging.md.
 *
 * @param checksum the CRC32C of the whole object
 * @param brokerId the broker that staged it
 * @param nodes those that have a copy, or are to receive one
 */
public record StagedObject(
        long objectId, State state, long sizeBytes, int checksum, int brokerId, List<Integer> nodes) {
    /** Begins the names of these entries in the quorum's catalog. */
    public static final String PREFIX = "staged\u001f";

    public enum State {
        /** The object cannot be committed yet. */
        WRITING,
        /** Two of the nodes have synced it. */
        WRITTEN,
        /** None of the nodes has an intact copy. Repairs treat it like an object that the store has lost. */
        LOST
    }

    public StagedObject {
        nodes = List.copyOf(nodes);
    }

    public static String name(long objectId) {
        return PREFIX + objectId;
    }

    public static StagedObject decode(String name, String value) {
        String[] fields = value.split(" ", -1);
        return new StagedObject(
                Long.parseLong(name.substring(PREFIX.length())),
                State.valueOf(fields[0]),
                Long.parseLong(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                Stream.of(fields[4].split(",", -1)).map(Integer::valueOf).toList());
    }

    public String encode() {
        return state + " " + sizeBytes + " " + checksum + " " + brokerId + " "
                + nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    public StagedObject with(State next) {
        return new StagedObject(objectId, next, sizeBytes, checksum, brokerId, nodes);
    }

    public StagedObject on(List<Integer> next) {
        return new StagedObject(objectId, state, sizeBytes, checksum, brokerId, next);
    }
}
