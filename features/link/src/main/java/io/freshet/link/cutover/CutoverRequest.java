// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import java.util.List;
import java.util.Set;

/**
 * The arguments of a command.
 *
 * @param topics names of topics of the link; empty for all of them
 * @param quietMs the required time without direct writes to the source
 * @param accepted gates whose failure the user accepts
 * @param sourceIsLost switches without contacting the source
 * @param fences whether a switch changes the source's ACLs, so that its producers are rejected
 */
public record CutoverRequest(
        String link, List<String> topics, long quietMs, Set<Gate> accepted, boolean sourceIsLost, boolean fences) {
    public static final long DEFAULT_QUIET_MS = 60_000;

    public CutoverRequest(String link, List<String> topics, long quietMs, Set<Gate> accepted, boolean sourceIsLost) {
        this(link, topics, quietMs, accepted, sourceIsLost, false);
    }

    public static CutoverRequest of(String link, List<String> topics) {
        return new CutoverRequest(link, topics, DEFAULT_QUIET_MS, Set.of(), false);
    }
}
