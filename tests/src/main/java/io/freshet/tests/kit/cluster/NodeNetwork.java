// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import io.freshet.command.local.LocalClusterNode;
import java.util.List;

/** A network in which each node of a {@link Cluster} has its own namespace. */
public interface NodeNetwork {
    LocalClusterNode.Hosts hosts(int node);

    /** The prefix of a command that runs in a node's namespace. */
    List<String> launcher(int node);
}
